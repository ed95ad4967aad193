#!/bin/sh
# Compiles the native engine's kernel into OUT/<system>-<machine>/, if there is a C compiler. Without a compiler, or if
# it fails, the build continues, and the node has only its Java engines. In CI (CI=true) the build fails instead,
# and warnings are errors.
#
#   compile.sh OUT [EMULATION]
#   EMULATION   a folder with emulated.h, which replaces the CPU's instructions, for tests
#   CC          the compiler; by default the first of cc, gcc, clang that exists
set -u

leave_out() {
    echo "$1: the native engine is left out."
    [ "${CI:-}" != true ]
    exit
}

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
system=$(uname -s | tr '[:upper:]' '[:lower:]')
machine=$(uname -m)
library=$1/$system-$machine/libmorphogen-scan.so
emulation=${2:-}
strict=
[ "${CI:-}" != true ] || strict=-Werror

if [ -f "$library" ] && [ -z "$(find "$here" ${emulation:+"$emulation"} -newer "$library")" ]; then
    exit 0
fi
for compiler in "${CC:-}" cc gcc clang; do
    if [ -n "$compiler" ] && command -v "$compiler" >/dev/null 2>&1; then
        break
    fi
    compiler=
done
if [ -z "$compiler" ]; then
    leave_out "No C compiler was found (CC, cc, gcc, clang)"
fi
mkdir -p "$(dirname "$library")"
rm -f "$library"
if ! "$compiler" -std=gnu11 -O3 -Wall -Wextra ${strict:+"$strict"} -fPIC -shared -fvisibility=hidden \
    ${emulation:+-DMORPHOGEN_EMULATED "-I$emulation"} -o "$library.new" "$here"/*.c; then
    rm -f "$library.new"
    leave_out "$compiler could not compile the kernel"
fi
mv "$library.new" "$library"
