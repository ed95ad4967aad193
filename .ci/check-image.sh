#!/bin/sh
# Loads the release's image into Docker, and runs the demo and Node.js in it, without a network.
set -eu
cd "$(dirname -- "$0")/../deploy/target/release"
image=$(docker load -i morphogen-*-image.tar | sed -n 's/^Loaded image: //p')
docker run --rm --network none "$image" demo --chain recorded
docker run --rm --network none --entrypoint /opt/java/bin/node "$image" --version
