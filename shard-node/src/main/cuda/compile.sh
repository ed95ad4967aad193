#!/bin/sh
# Compiles the kernels to PTX, which is stored with the sources so that a build needs no CUDA. Run it after every change
# of the kernels, with nvcc of CUDA 13.0; a test fails if that was forgotten.
#
#   compile.sh [OUT]   OUT: the folder for the two PTX files; by default their place among the resources
#   NVCC               the compiler; by default nvcc
set -eu

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
out=${1:-$here/../resources/org/morphogen/node/cuda}

# The PTX is for every GPU from compute capability 8.0 on. The driver compiles it for the GPU that it finds.
# compile FILE OPTION...
compile() {
    file=$out/$1
    shift
    "${NVCC:-nvcc}" -ptx -arch=compute_80 -std=c++17 -O3 -Werror all-warnings "$@" "$here/kernels.cu" -o "$file.new"
    {
        echo "// Compiled by compile.sh from sources with SHA-256 $sources"
        cat "$file.new"
    } >"$file"
    rm "$file.new"
}

mkdir -p "$out"
sources=$(cat "$here"/*.cu "$here"/*.cuh | sha256sum | cut -d ' ' -f 1)
compile kernels.ptx
compile kernels-byte-mma.ptx -DBYTE_MMA
