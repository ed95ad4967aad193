#!/bin/sh
# Generates the code of the messages that the client sends and reads, from the .proto files. The code is committed, so
# that a build needs no generator; a test fails if it is stale.
#
#   npm run generate [FOLDER]    FOLDER: where to write it; by default src/generated
set -eu
cd "$(dirname -- "$0")"
out=${1:-src/generated}
PATH=$PWD/node_modules/.bin:$PATH
image=$(mktemp)
trap 'rm -f "$image"' EXIT

# Only these messages and those within them come into a bundle. Without comments, rewording one changes nothing here.
set --
for message in BlockHeaders BlockPart ClusterView FetchRequest FilePiece GetAccessListRequest GetBlockRequest \
    GetChangeListRequest GetHeadersRequest OverflowRequest OverflowResponse PackedAccessList PlainRequest PlainResponse \
    QueryAnswer QueryRequest SharedReply SharedRequest WatchViewRequest; do
    set -- "$@" --type "morphogen.v1.$message"
done
buf build ../../proto/src/main/protobuf --exclude-source-info "$@" --output "$image#format=binpb"
rm -f "$out"/morphogen/v1/*_pb.ts
buf generate "$image#format=binpb" --output "$out" --template \
    '{"version": "v2", "plugins": [{"local": "protoc-gen-es", "out": ".", "opt": ["target=ts", "import_extension=js"]}]}'
node resolve-schemas.mjs "$image" "$out"
prettier --config package.json --write --log-level warn "$out"
