#!/usr/bin/env bash
# usage: run.sh shellcheck|ruff|mypy|eslint|cycles|tsc
# Runs a linter on all scripts, or a type checker on those that are no tests. Exits with 77 if the tool is missing.
# It leaves out the files in exempt.txt, and those that .gitattributes marks as linguist-generated.
set -euo pipefail
cd "$(dirname "$0")/../../.."
lint=Vivim.Tests/scripts/lint
test_files='^Vivim\.Tests/|(^|/)tests?/|\.(test|spec)\.'

list_files() {
  git -c core.quotePath=false ls-files --cached --others --exclude-standard -- \
    ':(exclude,attr:linguist-generated)' ':(exclude,attr:linguist-generated=true)' |
    grep -vxFf $lint/exempt.txt
}

# select_files EXTENSIONS INTERPRETERS [EXCLUDED]: sets `files` by these regular expressions. Exits if there are none.
select_files() {
  local all file
  all=$(list_files)
  files=()
  while read -r file; do
    if [[ ! -f $file || $file =~ ${3:-^$} ]]; then continue; fi
    if [[ $file =~ \.($1)$ ]] || { [ -x "$file" ] && head -n 1 "$file" | grep -qE "^#!.*\b($2)\b"; }; then
      files+=("$file")
    fi
  done <<< "$all"
  echo "${#files[@]} files"
  [ ${#files[@]} -gt 0 ] || exit 0
}

run() {
  if ! command -v "$1" > /dev/null; then
    echo "SKIPPED: $1 is not installed"
    exit 77
  fi
  "$@"
}

install_packages() {
  run npm --version
  tools/build/npm-install.sh "$1"
}

# find_project FILE: prints the nearest folder above the file that has a tsconfig.json.
find_project() {
  local folder=$1
  until [ -f "$folder/tsconfig.json" ]; do
    if [ "$folder" = . ]; then
      echo "$1 belongs to no tsconfig.json" >&2
      return 1
    fi
    folder=$(dirname "$folder")
  done
  echo "$folder"
}

# Each project brings its own compiler and typings. The sample's generated types also need protoc.
check_typescript() {
  local file project projects
  run protoc --version
  projects=$(for file in "${files[@]}"; do find_project "$file" || exit; done | sort -u)
  while read -r project; do
    install_packages "$project"
    npm run --prefix "$project" --silent --if-present generate
    "$project/node_modules/.bin/tsc" --project "$project" --noEmit --strict
  done <<< "$projects"
}

case ${1:-} in
  shellcheck)
    select_files 'sh|bash' 'sh|bash'
    run shellcheck --external-sources "${files[@]}"
    ;;
  ruff)
    select_files py 'python3?'
    run ruff check --no-cache --line-length 120 "${files[@]}"
    ;;
  mypy)
    select_files py 'python3?' "$test_files"
    # One at a time, because scripts in different folders may share a module name.
    for file in "${files[@]}"; do run mypy --strict --follow-imports silent --cache-dir artifacts/mypy "$file"; done
    ;;
  eslint)
    select_files '[cm]?[jt]sx?' node
    install_packages $lint
    $lint/node_modules/.bin/eslint --config $lint/eslint.config.mjs --max-warnings 0 "${files[@]}"
    ;;
  cycles)
    select_files '[cm]?[jt]sx?' node
    install_packages $lint
    $lint/node_modules/.bin/depcruise --config $lint/dependency-cruiser.config.mjs "${files[@]}"
    ;;
  tsc)
    select_files '[cm]?tsx?' tsx "$test_files"
    check_typescript
    ;;
  *)
    echo "usage: run.sh shellcheck|ruff|mypy|eslint|cycles|tsc" >&2
    exit 2
    ;;
esac
