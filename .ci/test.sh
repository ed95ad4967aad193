#!/bin/sh
# ./morphogen test [--all | --long] [MAVEN OPTION...]: runs a tier of the tests, and prints a summary.
# Expects JAVA_HOME to be a JDK 25. Maven's output goes to target/test.log.
set -eu
cd "$(dirname -- "$0")/.."

tier=quick
case ${1:-} in
    --all | --long)
        tier=${1#--}
        shift
        ;;
    --help | -h)
        cat <<'TEXT'
Usage: ./morphogen test [--all | --long] [MAVEN OPTION...]
  (none)   quick tests, all test vectors, the privacy tests, and one lookup at two real parties
  --all    also slow tests, and all tests with real processes; builds geth for them if Go is there
  --long   also soak runs, with a new seed; takes hours
TEXT
        exit 0
        ;;
esac

log=target/test.log
mkdir -p target
rm -rf ./*/target/*-reports ./*/*/target/*-reports
# Classes that the quick tier has compiled have not met Error Prone.
if [ "$tier" = quick ]; then
    touch target/unchecked
elif [ -f target/unchecked ]; then
    rm -rf target/unchecked ./*/target/classes ./*/target/test-classes ./*/*/target/classes ./*/*/target/test-classes
fi
# Without geth, the summary names the tests that need it.
if [ "$tier" != quick ] && [ -z "${MORPHOGEN_GETH:-}" ] && command -v go >/dev/null; then
    MORPHOGEN_GETH=$(sh .ci/geth.sh) || echo "geth could not be built."
    export MORPHOGEN_GETH
fi
echo "Building, and running the tests of the tier '$tier'. Maven's output is in $log."
start=$(date +%s)
# Failures do not stop the build, so that one run shows them all.
{
    status=0
    ./mvnw -B "-P$tier" -Dmaven.test.failure.ignore -Dmaven.test.redirectTestOutputToFile verify "$@" </dev/null 2>&1 || status=$?
    echo "exit code $status"
} | tee "$log" | grep --line-buffered -o 'Building Morphogen [A-Za-z ]*[a-z]' || true

failed=0
if [ "$(tail -n 1 "$log")" != "exit code 0" ]; then
    echo "The build failed:"
    grep -E '\[(ERROR|WARNING)\]' "$log" | cut -c 1-300 | head -n 40 | grep . || tail -n 40 "$log"
    failed=1
fi
seconds=$(($(date +%s) - start))
echo "Took $((seconds / 60)) min $((seconds % 60)) s. Each test's output is in its module's target/*-reports."
if [ "$tier" = quick ]; then
    echo "Left out for their time: slow tests, the other tests with real processes, Error Prone and Spotless. Add --all for them."
fi
"$JAVA_HOME/bin/java" deploy/src/test/java/org/morphogen/deploy/summary/TestSummary.java . "$tier" || failed=1
exit "$failed"
