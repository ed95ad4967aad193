#!/bin/sh
# Compiles the CUDA driver for the CPU into OUT/libcuda.so.1, if there is a C++ compiler. Without a compiler, or
# if it fails, the build continues, and the tests that need the driver are skipped. In CI (CI=true) the build fails
# instead, and warnings are errors.
#
#   compile.sh OUT
#   CXX   the compiler; by default the first of c++, g++, clang++ that exists
set -u

leave_out() {
    echo "$1: tests of the CUDA engine are left out."
    [ "${CI:-}" != true ]
    exit
}

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
kernels=$here/../../main/cuda
library=$1/libcuda.so.1
strict=
[ "${CI:-}" != true ] || strict=-Werror

if [ "$(uname -s)" != Linux ]; then
    echo "The CUDA driver for the CPU is for Linux: tests that need it are left out."
    exit 0
fi
if [ -f "$library" ]; then
    newer=$(find "$here" "$kernels" -newer "$library" 2>/dev/null | head -n 1)
    if [ -z "$newer" ]; then
        exit 0
    fi
fi
for compiler in "${CXX:-}" c++ g++ clang++; do
    if [ -n "$compiler" ] && command -v "$compiler" >/dev/null 2>&1; then
        break
    fi
    compiler=
done
if [ -z "$compiler" ]; then
    leave_out "No C++ compiler was found (CXX, c++, g++, clang++)"
fi
# Every x86-64 processor that can run the rest of the project has the instruction popcnt.
case $(uname -m) in x86_64) set -- "$1" -mpopcnt ;; esac
mkdir -p "$1"
rm -f "$library"
# JCuda's binding looks for a library with this SONAME.
if ! "$compiler" -std=c++17 -O2 -g -Wall -Wextra ${strict:+"$strict"} -Wno-unknown-pragmas -fPIC -shared -pthread \
    -Wl,-soname,libcuda.so.1 -I "$here" -I "$kernels" -DMORPHOGEN_HOST -o "$library.new" ${2:+"$2"} \
    "$here"/*.cpp -x c++ "$kernels/kernels.cu"; then
    rm -f "$library.new"
    leave_out "$compiler could not compile the CUDA driver for the CPU"
fi
mv "$library.new" "$library"
