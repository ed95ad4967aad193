# shellcheck shell=sh
# Finds a checkout's JDK 25, or fetches one into the user's cache. The launcher sources this after launch.sh; a release lacks it.
jdk_cache=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/morphogen
cached_jdk=$jdk_cache/jdk-25
conda_jdk=openjdk=25.0.2
temurin=jdk-25.0.3%2B9

# names_proxy ARGUMENT...: whether the command may ask for a proxy, also in a file of arguments or settings.
names_proxy() {
    previous=
    for argument; do
        case $previous:$argument in
            *:--proxy | *:--proxy=*) return 0 ;;
            *:@*) ! grep -qs -e proxy -e --config -- "${argument#@}" || return 0 ;;
            --config:* | *:--config=*) ! grep -qs proxy -- "${argument#--config=}" || return 0 ;;
        esac
        previous=$argument
    done
    return 1
}

# download URL FILE
download() {
    if command -v curl >/dev/null; then
        curl -fsSL --connect-timeout 30 --speed-time 60 -o "$2" "$1"
    elif command -v wget >/dev/null; then
        wget -q -T 60 -O "$2" "$1"
    else
        echo "morphogen: downloading needs curl or wget." >&2
        return 1
    fi
}

# from_conda FOLDER
from_conda() {
    conda=$(command -v micromamba || command -v conda) || return 1
    echo "morphogen: installing $conda_jdk from conda-forge with $conda." >&2
    "$conda" create -qy -p "$1/conda" --override-channels -c conda-forge "$conda_jdk" </dev/null >&2 && return
    rm -rf "$1/conda"
    return 1
}

# from_adoptium FOLDER
from_adoptium() {
    api=${MORPHOGEN_ADOPTIUM_API:-https://api.adoptium.net}
    system=$(uname -s | sed 's/Linux/linux/; s/Darwin/mac/')
    [ ! -f /etc/alpine-release ] || system=alpine-linux
    build=version/$temurin/$system/$(uname -m | sed 's/x86_64/x64/; s/arm64/aarch64/')/jdk/hotspot/normal/eclipse
    echo "morphogen: downloading Eclipse Temurin from $api." >&2
    download "$api/v3/checksum/$build" "$1/checksum" && download "$api/v3/binary/$build" "$1/archive" || return 1
    sum=$({ sha256sum 2>/dev/null || shasum -a 256; } <"$1/archive") || return 1
    if [ "${sum%% *}" != "$(head -c 64 "$1/checksum")" ]; then
        echo "morphogen: the download does not match its checksum. Run the command again." >&2
        return 1
    fi
    tar -xzf "$1/archive" -C "$1" && rm "$1/archive" "$1/checksum"
}

# conda's files cannot be moved, so each attempt has a folder of its own, and a link publishes the finished one.
fetch_jdk() (
    # A killed attempt leaves its folder behind, and no running one is a day old.
    for marker in "$cached_jdk".*/unfinished; do
        [ -z "$(find "$marker" -mtime +0 2>/dev/null)" ] || rm -rf "${marker%/*}"
    done
    mkdir -p "$jdk_cache" && attempt=$(mktemp -d "$cached_jdk.XXXXXX") || exit 1
    trap 'rm -rf "$attempt"' EXIT
    trap 'exit 130' HUP INT TERM
    touch "$attempt/unfinished" || exit 1
    from_conda "$attempt" || from_adoptium "$attempt" || exit 1
    for candidate in "$attempt"/conda/lib/jvm "$attempt"/jdk* "$attempt"/jdk*/Contents/Home; do
        if ! is_java25 "$cached_jdk" && is_java25 "$candidate"; then
            rm "$attempt/unfinished" && ln -sfn "$candidate" "$cached_jdk" && trap - EXIT
        fi
    done
    is_java25 "$cached_jdk"
)

# find_or_fetch_jdk ARGUMENT...: prints the JDK's folder.
find_or_fetch_jdk() {
    find_java25 2>/dev/null && return
    if [ -z "${MORPHOGEN_JAVA_HOME:-}" ]; then
        if is_java25 "$cached_jdk" || [ "${MORPHOGEN_NO_JDK_DOWNLOAD:-}" = 1 ]; then
            :
        elif names_proxy "$@"; then
            echo "morphogen: a command with a proxy downloads no JDK, since that would bypass the proxy." >&2
        else
            echo "morphogen: no JDK 25 found, so one is fetched into $jdk_cache, once. MORPHOGEN_NO_JDK_DOWNLOAD=1 turns that off." >&2
            fetch_jdk || echo "morphogen: the JDK could not be fetched." >&2
        fi
        is_java25 "$cached_jdk" && printf %s "$cached_jdk" && return
    fi
    # This time for its advice.
    find_java25
}
