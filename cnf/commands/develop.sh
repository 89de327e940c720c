# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# The commands for work on Carousel itself: test, simulate, verify, fuzz and bench. Part of ./carousel.

help_test() {
    cat << 'END'
./carousel test [--all | --soak]
Builds everything and runs the unit tests and those integration tests that show whether the product works.

  --all    also the other integration tests, such as mixed rings and packages on hosts with systemd; CI runs this
  --soak   as --all, and also the long tests: 1,000 satellites, 100 bundle swaps, and further reloads under load

Tests that need root, real Corosync daemons or a program that is not installed are skipped without it; the last lines say what was
missing. Exit status: 0 all passed, 1 not, 2 wrong use.
END
}

test_all() {
    case $#,${1:-} in
        0,) set -- ;;
        1,--all) set -- -Pall ;;
        1,--soak) set -- -Pall,soak ;;
        *) misuse "test does not know \"$*\"" ;;
    esac
    lock_build
    tests_begin=$instances/test.begin
    echo "$root" > "$tests_begin"
    run_maven verify -T 1.5C -Dmaven.javadoc.skip=true "$@"
    # What the other commands need has just been built.
    for module in itests/simulator itests/verify itests/fuzz launcher/distributions/standard; do
        cp -p "$tests_begin" "$root/$module/target/built"
    done
    unlock_build
    tell_slowest "$tests_begin"
    echo "all tests passed"
    tell_skipped "$tests_begin"
}

# tell_slowest STAMP: where the time went of tests that were run since then.
tell_slowest() {
    echo "seconds of the slowest test classes, and of all; several ran at once, $(($(date +%s) - $(stat -c %Y "$1"))) s with the build:"
    find "$root" -path '*/target/*-reports/TEST-*.xml' -newer "$1" -exec sed -n 's/^<testsuite .* name="\([^"]*\)" time="\([^"]*\).*/\2 \1/p' {} + |
        tr -d , | sort -rn | awk '{ all += $1 } NR <= 15 { printf "%8.1f  %s\n", $1, $2 } END { printf "%8.1f  all\n", all }'
}

# tell_skipped STAMP: what tests that were run since then would have needed, and how many they are.
tell_skipped() {
    reasons=$(find "$root" -path '*/target/*-reports/TEST-*.xml' -newer "$1" -exec sed -n 's/.*<skipped.*\[CDATA\[[^:]*: //p' {} + |
        sed -e 's/^Assumption failed: //' -e 's/^skipped: //' | sort | uniq -c)
    [ -z "$reasons" ] || printf 'except those that were skipped, because:\n%s\n' "$reasons"
}

simulate() {
    [ ! -t 2 ] || set -- --interactive "$@"
    run_tool itests/simulator carousel.itest.simulator.command.SimulateCommand "$@"
}

help_verify() {
    cat << 'END'
./carousel verify KIND DIR
Reads every packet of the captures in a folder, writes it again and compares. KIND says of which protocol they are:

  knet     recordings of libknet, *.json in the format of docs/protocol/knet-wire.md, section 11
  ipc      exchanges of Corosync's clients with a daemon, *.json in the format of docs/protocol/ipc-wire.md, section 16
  maglev   vectors of the balancer, *.json: lookup tables, hashes of flows, packets in and out
  totem    datagrams of the ring, over knet or udpu (*.pcap.gz); members take the places of daemons and must decide the same

"./carousel verify KIND --help" tells more. Exit status: 0 everything came back, 1 not, 2 wrong use.
END
}

verify() {
    kind=${1:-}
    [ $# -eq 0 ] || shift
    case $kind in
        knet) run_tool itests/verify carousel.itest.verify.VerifyKnetCommand "$@" ;;
        ipc) run_tool itests/verify carousel.itest.verify.VerifyIpcCommand "$@" ;;
        maglev) run_tool itests/verify carousel.itest.verify.VerifyMaglevCommand "$@" ;;
        totem) run_tool itests/simulator carousel.itest.simulator.command.VerifyTotemCommand "$@" ;;
        --help | -h) help_verify ;;
        "") misuse "verify needs to know what: knet, ipc, maglev or totem" ;;
        *) misuse "verify does not know \"$kind\"" ;;
    esac
}

help_fuzz() {
    cat << 'END'
./carousel fuzz KIND [OPTIONS]
Feeds the receive path with packets that a coverage-guided fuzzer makes up. Inputs, findings and logs are kept in .carousel/fuzz.

  knet     the link manager, its crypto and its compression models
  ipc      the services of the IPC server, with requests instead of packets
  network  satellite frames, TCP link framing and the messages of the internal groups

"./carousel fuzz KIND --help" tells more. Exit status: 0 nothing was found, 1 something was, 2 wrong use.
END
}

fuzz() {
    kind=${1:-}
    [ $# -eq 0 ] || shift
    case $kind in
        knet)
            run_tool itests/fuzz carousel.itest.fuzz.FuzzKnetCommand \
                --recordings "$root/itests/recordings/src/main/resources/vectors" --work "$instances/fuzz" "$@"
            ;;
        ipc)
            run_tool itests/fuzz carousel.itest.fuzz.FuzzIpcCommand \
                --recordings "$root/itests/recordings/src/main/resources/ipc" --work "$instances/fuzz" "$@"
            ;;
        network) run_tool itests/fuzz carousel.itest.fuzz.FuzzNetworkCommand --work "$instances/fuzz" "$@" ;;
        --help | -h) help_fuzz ;;
        "") misuse "fuzz needs to know what: knet, ipc or network" ;;
        *) misuse "fuzz does not know \"$kind\"" ;;
    esac
}

help_bench() {
    cat << 'END'
./carousel bench KIND [OPTIONS]
Measures on this machine, beside the real thing where it is installed. Needs root, for network namespaces.

  cluster   three nodes beside three real Corosync daemons: throughput, latency, failover, start, memory
  ipc       a program in C on libcpg, at a Carousel node and at a real daemon: messages, calls, times (--nodes 1 or 3)
  jgroups   three programs with a node of their own beside three on JGroups: first message, throughput, latency, memory
  knet      two link managers beside two of libknet: messages a second, CPU per message
  maglev    the balancer in the kernel beside nftables and HAProxy: processor time of a packet and of a connection
  sam       how fast a killed application works again, beside libsam; what watching costs
  satellites  a thousand satellites around three nodes: deliveries, lateness, a dead parent, memory
  console   what ten open pages of the console cost a node: processor time and latency

"./carousel bench KIND --help" tells more. Exit status: 0 measured, 1 something failed, 2 wrong use.
END
}

bench() {
    kind=${1:-}
    [ $# -eq 0 ] || shift
    case $kind in
        cluster | console | jgroups | knet | maglev | sam | satellites) exec "$root/itests/benchmarks/run-$kind" "$@" ;;
        ipc) exec "$root/itests/benchmarks/run-cluster" ipc "$@" ;;
        --help | -h) help_bench ;;
        "") misuse "bench needs to know what: cluster, console, ipc, jgroups, knet, maglev, sam or satellites" ;;
        *) misuse "bench does not know \"$kind\"" ;;
    esac
}
