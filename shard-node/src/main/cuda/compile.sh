#!/bin/sh
# Compiles the kernels to PTX, which is stored with the sources so that a build needs no CUDA. Run it after every change
# of the kernels, with nvcc of CUDA 13.0; a test fails if that was forgotten.
#
#   compile.sh [OUT]   OUT: where to write the PTX; by default its place among the resources
#   NVCC               the compiler; by default nvcc
set -eu

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
out=${1:-$here/../resources/org/morphogen/node/cuda/kernels.ptx}

# The PTX is for every GPU from compute capability 8.0 on. The driver compiles it for the GPU that it finds.
mkdir -p "$(dirname "$out")"
"${NVCC:-nvcc}" -ptx -arch=compute_80 -std=c++17 -O3 "$here/kernels.cu" -o "$out.new" || exit 1
sources=$(cat "$here"/*.cu "$here"/*.cuh | sha256sum | cut -d ' ' -f 1)
{
    echo "// Compiled by compile.sh from sources with SHA-256 $sources"
    cat "$out.new"
} >"$out"
rm "$out.new"
