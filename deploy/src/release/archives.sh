# shellcheck shell=sh
# Sums and packs a release's folders, with GNU's tools or BSD's. Expects: time, which all files are to bear.

settle() {
    TZ=UTC0 find "$1" -exec touch -h -t "$(echo "${time:?}" | tr -d TZ:- | sed 's/..$/.&/')" {} +
    chmod -R u=rwX,go=rX "$1"
}

# write_sums FOLDER
write_sums() (
    cd "$1" || exit
    set -- sha256sum
    command -v sha256sum >/dev/null || set -- shasum -a 256
    sums=$(find . -type f ! -name SHA256SUMS -exec "$@" {} +) || exit
    printf '%s\n' "$sums" | LC_ALL=C sort -k 2 >SHA256SUMS
)

# pack FOLDER: writes FOLDER.tar.gz, and prints that name.
pack() (
    packed=$1
    case $(tar --version) in
        bsdtar*) set -- --uid 0 --gid 0 --no-xattrs ;;
        *) set -- --owner=0 --group=0 ;;
    esac
    cd "${packed%/*}" || exit
    # Without the variable, macOS adds a file with the attributes of each.
    find "${packed##*/}" | LC_ALL=C sort | COPYFILE_DISABLE=1 tar "$@" --numeric-owner --no-recursion -cf "${packed##*/}.tar" -T - &&
        gzip -6nf "$packed.tar" && echo "$packed.tar.gz"
)
