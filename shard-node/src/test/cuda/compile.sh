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
library=$1/libcuda.so.1
strict=
[ "${CI:-}" != true ] || strict=-Werror

if [ "$(uname -s)" != Linux ]; then
    echo "The CUDA driver for the CPU is for Linux: tests that need it are left out."
    exit 0
fi
if [ -f "$library" ]; then
    newer=$(find "$here" -newer "$library" 2>/dev/null | head -n 1)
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
# The interpreter's lanes are several times faster with AVX2, which implies popcnt.
if grep -qw avx2 /proc/cpuinfo; then
    set -- "$1" -mavx2
fi
mkdir -p "$1"
rm -f "$library"
# JCuda's binding looks for a library with this SONAME.
if ! "$compiler" -std=c++23 -O2 -Wall -Wextra ${strict:+"$strict"} -fPIC -fvisibility-inlines-hidden -shared -pthread \
    -Wl,-soname,libcuda.so.1 -o "$library.new" ${2:+"$2"} \
    "$here"/*.cpp "$here"/ptx/*.cpp; then
    rm -f "$library.new"
    leave_out "$compiler could not compile the CUDA driver for the CPU"
fi
mv "$library.new" "$library"
