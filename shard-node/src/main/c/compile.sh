#!/bin/sh
# Compiles the native engine's kernel into OUT/<system>-<machine>/, if there is a C compiler. Without a compiler, or if
# it fails, the build continues, and the node has only its Java engines. In CI (CI=true) the build fails instead,
# and warnings are errors. On Linux, a cross compiler adds the other processor's library.
#
#   compile.sh OUT [EMULATION]
#   EMULATION   a folder with emulated.h, which replaces the CPU's instructions, for tests
#   CC          the compiler; by default the first of cc, gcc, clang that exists
set -u

leave_out() {
    echo "$1: the native engine is left out."
    [ "${CI:-}" != true ] || exit 1
}

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
system=$(uname -s | tr '[:upper:]' '[:lower:]')
machine=$(uname -m | sed 's/arm64/aarch64/; s/amd64/x86_64/')
out=$1
emulation=${2:-}
strict=
[ "${CI:-}" != true ] || strict=-Werror

# compile MACHINE COMPILER...: takes the first compiler that exists, and fails if none does.
# gnu2x is C23 under the name that Debian's cross compiler knows too.
compile() {
    library=$out/$system-$1/libmorphogen-scan.so
    shift
    if [ -f "$library" ] && [ -z "$(find "$here" ${emulation:+"$emulation"} -newer "$library")" ]; then
        return 0
    fi
    rm -f "$library"
    for compiler; do
        command -v "$compiler" >/dev/null 2>&1 || continue
        mkdir -p "${library%/*}"
        if "$compiler" -std=gnu2x -O3 -Wall -Wextra ${strict:+"$strict"} -fPIC -shared -fvisibility=hidden \
            ${emulation:+-DMORPHOGEN_EMULATED "-I$emulation"} -o "$library.new" "$here"/*.c; then
            mv "$library.new" "$library"
        else
            rm -f "$library.new"
            leave_out "$compiler could not compile the kernel"
        fi
        return 0
    done
    return 1
}

# Windows runs no servers.
case $system in mingw* | msys* | cygwin*) exit 0 ;; esac

compile "$machine" ${CC:+"$CC"} cc gcc clang || leave_out "No C compiler was found (CC, cc, gcc, clang)"
if [ "$system" = linux ] && [ -z "$emulation" ]; then
    other=aarch64
    [ "$machine" != aarch64 ] || other=x86_64
    compile "$other" "$other-linux-gnu-gcc" || true
fi
