# shellcheck shell=bash
# Lets a project outside the checkout use the packages of ./pack.sh. A script sources this file.

# use_packages PACKAGES: adds that folder as a source for the projects under the current folder.
# The user's cache may hold an older build under the same version. So these projects get a cache of their own, which links
# only the other packages.
use_packages() {
  mkdir cache
  find "${NUGET_PACKAGES:-$HOME/.nuget/packages}" -mindepth 1 -maxdepth 1 -not -iname 'vivim.*' -exec ln -s -t cache {} +
  export NUGET_PACKAGES=$PWD/cache
  cat > nuget.config << END
<configuration>
  <packageSources><add key="vivim" value="$1" /></packageSources>
</configuration>
END
}
