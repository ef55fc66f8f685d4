#!/usr/bin/env bash
# Guards the encoding of all protos, since journals, signatures, peers and other members depend on it.
#   protos.sh check VERSION    fails if this checkout reads that release's bytes differently
#   protos.sh record VERSION   writes that release's baseline, from the commit that CHANGELOG.md names
set -euo pipefail
cd "$(dirname "$0")/../../.."
baseline=Vivim.Tests/fixtures/releases/${2:?usage: protos.sh check|record VERSION}/protos.binpb.gz
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if ! command -v buf > /dev/null; then
  echo "SKIPPED: buf is not installed"
  exit 77
fi

# merge_protos CHECKOUT: the projects' proto roots import from each other.
merge_protos() {
  mkdir "$work/protos"
  find "$1" -mindepth 2 -maxdepth 3 -type d -name protos -path '*/Vivim.*' -not -path "$1/artifacts/*" \
    -exec cp -R {}/. "$work/protos" \;
}

if [ "$1" = record ]; then
  git archive "$(Vivim.Tests/scripts/release.sh commit "$2")" | tar -x -C "$work"
  merge_protos "$work"
  buf build "$work/protos" --exclude-source-info -o "$baseline"
else
  merge_protos .
  buf breaking "$work/protos" --against "$baseline" --config '{"version": "v2", "breaking": {"use": ["WIRE"]}}'
fi
