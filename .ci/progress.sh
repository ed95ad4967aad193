# shellcheck shell=sh
# Progress lines for steps whose own output goes to a log. The launcher and the test scripts source this.

# with_progress SECONDS STATUS COMMAND...: runs the command, and prints at that interval what the function STATUS says.
with_progress() {
    (
        began=$(date +%s)
        ticks=0
        # Ctrl-C does not reach a background job, so this one watches its parent.
        while sleep 1 && kill -0 $$ 2>/dev/null; do
            ticks=$((ticks + 1))
            if [ $((ticks % $1)) = 0 ]; then
                elapsed=$(($(date +%s) - began))
                printf '  %d:%02d  %s\n' $((elapsed / 60)) $((elapsed % 60)) "$("$2")"
            fi
        done >&2
    ) &
    ticker=$!
    shift 2
    result=0
    "$@" || result=$?
    # A subshell that has only just started still has its parent's trap, and would lose SIGTERM.
    kill -KILL "$ticker" 2>/dev/null || true
    wait "$ticker" 2>/dev/null || true
    return "$result"
}

# maven_status LOG: says how far Maven has got.
maven_status() {
    awk '
        /Downloaded from/ { downloads++ }
        /Building Morphogen .*\[[0-9]+\/[0-9]+\]/ { step = $NF; gsub(/[][]/, "", step); sub(/\//, " of ", step) }
        /--- .* @ .* ---/ { module = $(NF - 1) }
        /Tests run: .* in org/ { tests += $4; failed += $6 + $8 }
        END {
            printf "%s", module ? "module " step ", " module : "starting Maven"
            if (downloads) printf "; %d files downloaded", downloads
            if (tests) printf "; %d Java tests run, %d failed", tests, failed
        }' "$1"
}
