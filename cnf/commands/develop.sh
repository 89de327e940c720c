# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# The commands for work on Carousel itself: test, explore, simulate, verify, fuzz and bench. Part of ./carousel.

help_test() {
    cat << 'END'
./carousel test [--all | --slice N | --soak]
./carousel test MODULE [CLASS[#METHOD]]
./carousel test --mutations [AREA...]
Builds everything and runs the unit tests, without the long simulations, and the essential integration tests.

MODULE is a directory such as bundles/totem, or its last part. The command then builds only that module and its
dependencies, and runs all tests of that module. CLASS selects among them, and may contain the wildcard *.

  --all      also the long simulations and the other integration tests, such as packages on hosts with systemd
  --slice N  as --all, and also slice N (1 to 17) of the long tests
  --soak     as --all, and also all long tests: 1,000 satellites, 100 bundle swaps, and further variants of the
             tests of rings, reloads, links and load balancers; then the release criterion and "./carousel explore"
  --mutations
             checks with PIT that the tests of the safety rules notice changes to the code; the areas are lease,
             singletons, raft, changes, modes, release, watchdog and system (default: all)

A test is skipped if it needs root, Corosync daemons or another program that is missing. The last lines of the output
give the reasons. Exit status: 0 all tests passed, 1 a test or the build failed, 2 usage error.
END
}

test_all() {
    scope=${1:-}
    case $#,$scope in
        *,--mutations)
            shift
            exec "$root/cnf/mutations/run" "$@"
            ;;
        [12],[!-]*)
            test_module "$@"
            return
            ;;
        0,) set -- ;;
        1,--all) set -- -Pall ;;
        1,--soak) set -- -Pall,soak ;;
        *,--slice)
            case $#,${2:-} in
                2,[1-9] | 2,1[0-7]) set -- -Pall "-Dcarousel.slice=$2" ;;
                *) misuse "--slice needs one number from 1 to 17" ;;
            esac
            ;;
        *) misuse "unknown option \"$*\" for test" ;;
    esac
    lock_build
    tests_begin=$instances/test.begin
    echo "$root" > "$tests_begin"
    (
        # .mvn/jvm.config suits short builds. This one runs long enough for the optimising compiler.
        export MAVEN_OPTS="-XX:TieredStopAtLevel=4 -XX:CompileThresholdScaling=3 -XX:MaxInlineLevel=6 \
            -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:ReservedCodeCacheSize=500m ${MAVEN_OPTS:-}"
        run_maven verify -T 1.5C -Dmaven.javadoc.skip=true "$@"
    )
    # What the other commands need has just been built.
    for module in itests/simulator itests/verify itests/fuzz itests/reference launcher/distributor launcher/distributions/standard launcher/distributions/full launcher/distributions/satellite; do
        cp -p "$tests_begin" "$root/$module/target/built"
    done
    unlock_build
    tell_slowest "$tests_begin"
    if [ "$scope" = --soak ]; then
        "$root/carousel" simulate --release "$("$root/cnf/build-version")"
        "$root/carousel" explore --minutes 50 --skip links
    fi
    echo "all tests passed"
    tell_skipped "$tests_begin"
}

# find_module NAME: sets module to the one module whose directory is NAME, or ends with it.
find_module() {
    name=$(printf %s "$1" | tr -d '[:space:]' | tr '[:upper:]' '[:lower:]')
    name=${name#./}
    name=${name%/}
    module=$(sed -n 's#.*<module>\(.*\)</module>.*#\1#p' "$root/pom.xml" | while read -r each; do
        case /$each in */"$name") echo "$each" ;; esac
    done | paste -s -d ' ' -)
    case $module in
        "") misuse "no module is named \"$1\"; pom.xml lists the modules" ;;
        *" "*) misuse "\"$1\" matches several modules: $module" ;;
    esac
}

# test_module NAME [CLASS]
test_module() {
    find_module "$1"
    source=$(cd "$root/$module" && find src/test/java -name '*Test.java' -o -name '*IT.java' 2> /dev/null | sort | tail -n 1)
    [ -n "$source" ] || misuse "$module has no tests in src/test/java"
    case $module,${2:-} in
        *,) set -- ;;
        itests,*IT | itests,*IT#*) set -- "-Dit.test=$2" ;;
        *) set -- "-Dtest=$2" ;;
    esac
    lock_build
    tests_begin=$instances/test.begin
    echo "$root" > "$tests_begin"
    run_maven verify -Dmaven.javadoc.skip=true -Dcarousel.unit.excluded=nothing "-Dcarousel.tested.source=$source" \
        -pl "$module" -am "$@"
    unlock_build
    echo "the tests of $module passed"
    tell_skipped "$tests_begin"
}

# tell_slowest STAMP: where the time went of tests that were run since then.
tell_slowest() {
    echo "slowest test classes in seconds (classes run in parallel; build and tests took $(($(date +%s) - $(stat -c %Y "$1"))) s):"
    find "$root" -path '*/target/*-reports/TEST-*.xml' -newer "$1" -exec sed -n 's/^<testsuite .* name="\([^"]*\)" time="\([^"]*\).*/\2 \1/p' {} + |
        tr -d , | sort -rn | awk '{ all += $1 } NR <= 15 { printf "%8.1f  %s\n", $1, $2 } END { printf "%8.1f  all\n", all }'
}

# tell_skipped STAMP: what tests that were run since then would have needed, and how many they are.
tell_skipped() {
    reasons=$(find "$root" -path '*/target/*-reports/TEST-*.xml' -newer "$1" -exec sed -n 's/.*<skipped.*\[CDATA\[[^:]*: //p' {} + |
        sed -e 's/^Assumption failed: //' -e 's/^skipped: //' | sort | uniq -c)
    [ -z "$reasons" ] || printf 'some tests were skipped for these reasons:\n%s\n' "$reasons"
}

explore() {
    command -v python3 > /dev/null || fail 127 "explore needs Python 3.11 or newer (Debian: apt-get install python3)."
    explorer=$root/itests/exploration/run
    for argument in "$@"; do
        case $argument in --help | -h) exec "$explorer" --help ;; esac
    done
    modules=$("$explorer" --print-modules "$@")
    if [ -n "$modules" ]; then
        lock_build
        run_maven package -Pexplore -DskipTests -Dspotless.check.skip=true -Dcarousel.unchecked=true -pl "$modules" -am
        unlock_build
    fi
    exec "$explorer" "$@"
}

simulate() {
    [ ! -t 2 ] || set -- --interactive "$@"
    run_tool itests/simulator carousel.itest.simulator.command.SimulateCommand "$@"
}

help_verify() {
    cat << 'END'
./carousel verify KIND DIR
Decodes and re-encodes every packet of the captures in a directory, and compares the bytes. KIND is the protocol:

  knet     recordings of libknet, *.json in the format of docs/protocol/knet-wire.md, section 11
  ipc      exchanges of Corosync's clients with a daemon, *.json in the format of docs/protocol/ipc-wire.md, section 16
  maglev   test vectors of the load balancer, *.json: lookup tables, flow hashes, and input and output packets
  totem    ring traffic over knet or udpu, *.pcap.gz; Carousel replays it and must decide as the daemons did

"./carousel verify KIND --help" lists the options. Exit status: 0 everything matches, 1 mismatch, 2 usage error.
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
        "") misuse "verify needs a kind: knet, ipc, maglev or totem" ;;
        *) misuse "unknown kind \"$kind\" for verify" ;;
    esac
}

help_fuzz() {
    cat << 'END'
./carousel fuzz KIND [OPTIONS]
Runs a coverage-guided fuzzer on the code that parses input. Its corpus, findings and logs are in .carousel/fuzz.

  knet     the link manager, its crypto and its compression models
  ipc      client requests to the services of the IPC server
  network  satellite frames, TCP link framing and the messages of the internal groups

"./carousel fuzz KIND --help" lists the options. Exit status: 0 no findings, 1 findings, 2 usage error.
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
        "") misuse "fuzz needs a kind: knet, ipc or network" ;;
        *) misuse "unknown kind \"$kind\" for fuzz" ;;
    esac
}

help_bench() {
    cat << 'END'
./carousel bench KIND [OPTIONS]
Runs a benchmark on this machine, and compares with the other product if it is installed. Needs root for namespaces.

  cold        CPU time and memory of new nodes in their first minute, compared with Corosync
  host        CPU time and memory of all cluster software at rest, compared with Pacemaker and keepalived
  cpu         CPU time and latency at rest and at 10 to 1,000 messages per second, compared with Corosync
  throughput  messages per second from a C client and from a sender inside the node, compared with Corosync
  flood       garbage collections, pauses and delivery gaps during a flood of large messages
  busy        the longest delivery gap while busy loops occupy all CPUs, compared with Corosync
  start       the CPU time of a node's start, on several JDKs or compared with another source tree
  scale       CPU time per message and node in a ring of 16, cold and warm, compared with Corosync
  stats       the time of a call of "corosync-cmapctl -m stats", compared with Corosync
  cluster     three nodes compared with three Corosync daemons: failover, memory, time to form a ring, and more
  database    outages of PostgreSQL on a shared disk after a power loss and a move, compared with Pacemaker and sbd
  faults      stalls and latency on a healthy node while a peer or the network is faulty, compared with Corosync
  ipc         a libcpg client of Carousel and of Corosync: message rate, call rate, latency (--nodes 1 or 3)
  embedded    CPU time and latency of an embedded node at everyday rates, compared with JGroups
  jgroups     three embedded nodes compared with JGroups: time to the first message, throughput, latency, memory
  coordination
              durable writes, lock hand-over and the loss of the leader, compared with jgroups-raft and etcd
  recovery    the time and memory with which a node joins a large map, or restarts from its data directory
  knet        Carousel's knet compared with libknet: messages per second, CPU time per message
  maglev      the kernel load balancer compared with nftables and HAProxy: CPU time per packet and per connection
  failover    the outage and the lost connections when the owner of a floating address fails, compared with keepalived
  sam         the recovery time of a killed application compared with libsam, and the cost of supervision
  satellites  three nodes with 1,000 satellites: deliveries, latency, failure of a parent, memory
  console     the CPU time and latency that ten open console pages add to a node

"./carousel bench KIND --help" describes the method and the options. Exit status: 0 success, 1 failure, 2 usage error.

The JMH microbenchmarks need no network and no root: itests/benchmarks/run-jmh Crypto|KnetPath|TotemRing [-prof gc]
END
}

bench() {
    kind=${1:-}
    [ $# -eq 0 ] || shift
    case $kind in
        cluster | console | database | faults | jgroups | knet | maglev | sam | satellites) exec "$root/itests/benchmarks/run-$kind" "$@" ;;
        busy | cold | coordination | cpu | embedded | failover | flood | host | recovery | scale | start | stats | throughput)
            exec "$root/itests/benchmarks/run-scenario" "$kind" "$@"
            ;;
        ipc) exec "$root/itests/benchmarks/run-cluster" ipc "$@" ;;
        --help | -h) help_bench ;;
        "") misuse "bench needs a kind, such as cpu or throughput" ;;
        *) misuse "unknown kind \"$kind\" for bench" ;;
    esac
}
