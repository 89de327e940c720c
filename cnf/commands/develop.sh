# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# The commands for work on Carousel itself: explore, simulate, verify, fuzz and bench. Part of ./carousel.

explore() {
    command -v python3 > /dev/null || fail 127 "explore needs Python 3.11 or newer (Debian: apt-get install python3)."
    explorer=$root/itests/exploration/run
    for argument in "$@"; do
        case $argument in --help | -h) exec "$explorer" --help ;; esac
    done
    modules=$("$explorer" --print-modules "$@")
    if [ -n "$modules" ]; then
        lock_build
        run_maven pre-integration-test -Pexplore -DskipTests "-Dcarousel.tested=$modules" -pl "$modules" -am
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

  knet     recordings of libknet, *.json in the format of itests/recordings/README.md
  ipc      exchanges of Corosync's clients with a daemon, *.json as in bundles/ipc/spec/ipc-wire.md, section 16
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
  growth      CPU time and heap of each feature at a usual size and at ten times that, compared with Corosync
  cluster     three nodes compared with three Corosync daemons: failover, memory, time to form a ring, and more
  database    outages of PostgreSQL on a shared disk after a power loss and a move, compared with Pacemaker and sbd
  faults      stalls and latency on a healthy node while a peer or the network is faulty, compared with Corosync
  ipc         a libcpg client of Carousel and of Corosync: message rate, call rate, latency (--nodes 1 or 3)
  embedded    CPU time and latency of an embedded node at everyday rates, compared with JGroups
  jgroups     three embedded nodes compared with JGroups: time to the first message, throughput, latency, memory
  coordination
              writes, reads, lock hand-over and failover, also with a network delay, compared with jgroups-raft and etcd
  recovery    the time and memory with which a node joins a large map, or restarts from its data directory
  knet        Carousel's knet compared with libknet: messages per second, CPU time per message
  maglev      the kernel load balancer compared with nftables and HAProxy: CPU time per packet and per connection
  failover    the outage and the lost connections when the owner of a floating address fails, compared with keepalived
  sam         the recovery time of a killed application compared with libsam, and the cost of supervision
  satellites  three parents with thousands of satellites: connecting, a group and a failover; or compared with NATS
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
        busy | cold | coordination | cpu | embedded | failover | flood | growth | host | recovery | scale | start | stats | throughput)
            exec "$root/itests/benchmarks/run-scenario" "$kind" "$@"
            ;;
        ipc) exec "$root/itests/benchmarks/run-cluster" ipc "$@" ;;
        --help | -h) help_bench ;;
        "") misuse "bench needs a kind, such as cpu or throughput" ;;
        *) misuse "unknown kind \"$kind\" for bench" ;;
    esac
}
