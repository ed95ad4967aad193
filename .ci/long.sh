#!/bin/sh
# ./morphogen test --long [PART...] [MAVEN OPTION...]: finds or installs what the long tier needs, and runs its parts in turn.
set -eu
trap 'exit 130' INT TERM
cd "$(dirname -- "$0")/.."

required="units gpu-9 gpu-10 parties accidents lost-rows partitions members bad-machines chains large-blocks catch-up releases packages platforms arm64 fresh-clone gateway-osaka provider-osaka gateway-amsterdam provider-amsterdam bench"
chains=BinaryTreeIT,GethChainIT,LiveChainIT,CarriedValuesIT,ExecutionApisIT,OutagesIT,TorIT
# The commit of the newest release, whose wallets and servers meet today's.
release=8bcdc731

usage() {
    cat <<'TEXT'
Usage: ./morphogen test --long [PART...] [MAVEN OPTION...]
Without a PART, all but soak run. Each of those takes under an hour on two cores.
  units        the full forms of tests without real processes or a GPU
  gpu-9, gpu-10
               the tag gpu on the emulator, with the PTX for that compute capability
  parties      parties of real processes lose disks and ZooKeeper, heal, renew and catch up
  accidents    two parties recover by themselves from full disks, hangs, damaged files and long absences
  lost-rows    parties meet disks that are mounted late, and come back from their backups
  partitions   the manual's cluster, on hosts of its own, loses machines and links
  members      a party of the last release grows to three hosts, which are upgraded, lost and replaced
  bad-machines three members meet wrong nodes, hangs, old folders, new addresses and removals
  chains       parties and wallets follow geth and anvil, through outages and through Tor
  large-blocks parties and wallets follow 300 blocks full of logs, at their default heaps
  catch-up     viem, web3j and cast ask wallets for the logs of 2,000 blocks of mainnet's size
  releases     the last release's wallets and servers meet today's, and its clusters are upgraded
  packages     a whole release and the Java libraries are made and installed
  platforms    the standalone archive runs without Java and under Wine, a node under qemu, the Debian package under systemd
  arm64        the engines' tests in a JVM under qemu, with and without EOR3
  fresh-clone  the README's two commands as an ordinary user, in a path with a space, with 127.0.0.1 alone
  gateway-amsterdam, provider-amsterdam
               wallet libraries compare the gateway's or the provider's answers with geth's
  gateway-osaka, provider-osaka
               those of the same cases that depend on the fork
  bench        small runs of the benchmarks that need geth, and the packed GPU check
  soak         hours of random faults and schedules, and the Java tests of --all with a new seed
As root on Debian, missing programs are installed. MORPHOGEN_TEST_DATA names the folder with the public test sets.
TEXT
}

parts=
while [ $# -gt 0 ]; do
    case $1 in
        --help | -h) usage && exit 0 ;;
        -*) break ;;
    esac
    case " $required soak " in
        *" $1 "*) parts="$parts $1" ;;
        *) echo "The long tier has no part '$1'." >&2 && usage >&2 && exit 2 ;;
    esac
    shift
done

if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null || ! sh .ci/install.sh --long; then
    echo "Programs could not be installed, which needs root on Debian 12 and micromamba. Tests that lack one are skipped and named."
fi
PATH=/opt/nodejs/bin:$PATH:/opt/nvcc/bin
# nvcc 13.0 refuses GCC 16, so it gets Debian's own compiler.
! command -v g++-12 >/dev/null || export NVCC_CCBIN="${NVCC_CCBIN:-g++-12}"

if data=$(cd "${MORPHOGEN_TEST_DATA:-../shared/data}" 2>/dev/null && pwd); then
    export MORPHOGEN_TEST_DATA="$data"
    [ ! -d "$data/mainnet" ] || set -- "-DmainnetBlocks=$data/mainnet" "$@"
    [ ! -d "$data/light-client" ] || set -- "-DlightClient=$data/light-client" "$@"
    [ ! -d "$data/execution-apis" ] || set -- "-DexecutionApis=$data/execution-apis" "$@"
    [ ! -d "$data/mainnet-calls" ] || set -- "-DmainnetCalls=$data/mainnet-calls" "$@"
else
    echo "The public test sets were not found. Set MORPHOGEN_TEST_DATA as CONTRIBUTING.md says."
fi

released=${XDG_CACHE_HOME:-$HOME/.cache}/morphogen/release-$release
build_release() {
    [ ! -f "$released/ready" ] || return 0
    if ! git cat-file -e "$release" 2>/dev/null; then
        echo "This clone lacks the commit $release of the last release. Run git fetch --unshallow."
        return 1
    fi
    echo "Building the last release into $released, once."
    rm -rf "$released" && mkdir -p "$released" && git archive "$release" | tar -x -C "$released" &&
        sh .ci/npm.sh "$released/client-lib/typescript" "$released/deploy/src/test/javascript" &&
        MAVEN_ARGS="-Pquick -Dcyclonedx.skip" MORPHOGEN_NO_BUILD='' "$released/morphogen" --version && touch "$released/ready"
}

# "sized" marks tests of the other tiers that take a larger size from the class Tier.
full_forms='(long | sized) & !soak'
run() {
    sh .ci/test.sh --long-part "$part" -Dsurefire.failIfNoSpecifiedTests=false "$@"
}

# run_its CLASSES MAVEN_OPTION...
run_its() {
    classes=$1
    shift
    run -pl '!bench' -Dtest=None "-Dit.groups=$full_forms & !released" "-Dit.test=$classes" "$@"
}

# run_with_release CLASSES MAVEN_OPTION...: runs those of their tests that need the last release, which run_its leaves out.
run_with_release() {
    classes=$1
    shift
    build_release && run -pl '!bench' -Dtest=None "-Dit.groups=$full_forms & released" "-Dit.test=$classes" "-Dreleased=$released" "$@"
}

# The provider's twin of TwoWorldsTest, at the same size, and the public test sets. A failure names its seed.
units_in_typescript() {
    SEED=${SEED:-$(date +%s)} TIMES=10 npm test --silent --prefix client-lib/typescript -- two-worlds light-client-sets evm-mainnet
}

# engines_on PROCESSOR PLAN MAVEN_OPTION...; without the Vector API, whose engine would take hours there.
engines_on() (
    export QEMU_CPU="$1" plan="$2"
    shift 2
    run -pl shard-node -am -DskipITs -DforkCount=1 "-Djvm=$debian/arm64/jdk/bin/java" "-Dplan=$plan" -Dtest.jvm.compilers=-XX:+TieredCompilation \
        '-Dtest.groups=!soak' '-Dtest=NativeLibraryTest,EngineAnswersTest,KeyExpanderTest,BatchCodeQueryTest,!EngineAnswersTest#lookupsOfJava*' "$@"
)

# The parts units, parties and releases take whatever no other part names, so that a new test cannot be left out.
run_part() {
    case $part in
        # Their full forms run for minutes, so the second compiler pays in every module.
        units) run -pl '!bench' -DskipITs "-Dtest.groups=$full_forms & !gpu" -Dtest.jvm.tier=-XX:TieredStopAtLevel=4 "$@" && units_in_typescript ;;
        gpu-*) run -pl shard-node -am -DskipITs -Dtest.groups=gpu "-Dmorphogen.capability=${part#*-}" "$@" ;;
        parties) run_its "*IT,!AccidentsIT,!AnyProjectIT,!BadMachinesIT,!LostRowsIT,!PartitionsIT,!PlatformsIT,!ZooKeeperQuorumIT,!ReleaseIT,!WalletsIT#allCases+largeBlocks+watchersCatchUp,!$(echo "$chains" | sed 's/,/,!/g')" "$@" ;;
        accidents) run_its AccidentsIT "$@" ;;
        lost-rows) run_its LostRowsIT "$@" ;;
        partitions) run_its PartitionsIT,ZooKeeperQuorumIT "$@" ;;
        members) run_with_release MembersIT "$@" ;;
        bad-machines) run_its BadMachinesIT "$@" ;;
        chains) run_its "$chains" "$@" ;;
        # These servers live long enough for the second compiler to pay.
        large-blocks) run_its 'WalletsIT#largeBlocks' -Dtest.jvm.compilers=-XX:+TieredCompilation "$@" ;;
        catch-up) run_its 'WalletsIT#watchersCatchUp' -Dtest.jvm.compilers=-XX:+TieredCompilation "$@" ;;
        releases) run_with_release '*IT,!MembersIT' "$@" ;;
        packages) run_its AnyProjectIT,ReleaseIT "$@" ;;
        platforms) debian=$(sh .ci/platforms.sh) && run_its PlatformsIT "-Ddebian=$debian" -Dsbom.phase=package "$@" ;;
        # The first processor runs the full forms with both plans. The second shows that nothing needs EOR3.
        arm64) debian=$(sh .ci/platforms.sh) && engines_on max NEON_EOR3 "$@" && engines_on cortex-a72 NEON -Dtest.long=false "$@" ;;
        fresh-clone) sh .ci/fresh-clone.sh ;;
        gateway-* | provider-*) run_its 'WalletsIT#allCases' "-Dwallets=${part%-*}" "-Dforks=${part#*-}" -Dtest.jvm.tier=-XX:TieredStopAtLevel=4 "$@" ;;
        # The GPU check packs the benchmarks' jars, which Maven makes only after their tests.
        bench) MORPHOGEN_NO_BUILD='' ./morphogen bench --version && run -DskipITs '-Dtest=org/morphogen/bench/**/*Test' "-Dtest.groups=$full_forms" "$@" ;;
        soak) run '-Dtest.groups=!long & !sized | soak' '-Dit.groups=!long & !sized | soak' "$@" ;;
    esac
}

failed=0
results=
for part in ${parts:-$required}; do
    echo "== $part"
    rm -f target/summary.txt
    verdict=
    run_part "$@" || { failed=1 && verdict=" (FAILED)"; }
    results="$results$part: $(tail -n 1 target/summary.txt 2>/dev/null || echo 'not run')$verdict
"
    # The next part would delete them.
    rm -rf "target/long/$part"
    mkdir -p "target/long/$part"
    cp ./*/target/*-reports/* ./*/*/target/*-reports/* "target/long/$part" 2>/dev/null || true
done
printf '\nThe reports of each part are in target/long.\n%s' "$results"
exit "$failed"
