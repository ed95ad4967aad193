#!/bin/sh
# Makes a draft release on GitHub of a tag's files, with their checksums. Needs gh.
#
#   publish.sh TAG FOLDER
set -eu
tag=$1
find "$2" -mindepth 2 -type f -exec mv {} "$2" \;
cd "$2"
if [ ! -f "morphogen-${tag#v}.tar.gz" ]; then
    echo "The tag $tag is not the version of pom.xml. Set the version, commit, and tag again." >&2
    exit 1
fi
sha256sum morphogen-* >SHA256SUMS
gh release create "$tag" --draft --verify-tag --title "Morphogen ${tag#v}" --notes "See CHANGELOG.md." morphogen-* SHA256SUMS
