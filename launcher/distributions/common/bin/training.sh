# shellcheck shell=sh disable=SC2154 # home, work and way belong to carousel-archive
# What the training node of carousel-archive does, so that the JVM loads and links the classes of a real node.
TRAINING_TIMEOUT_SECONDS=60
TRAINING_PORT=45420

has_bundle() {
    grep -q "^$1-[0-9]" "$home/bundles/LIST" 2> /dev/null
}

# await_ready PID STATE_DIRECTORY
await_ready() {
    steps=$((TRAINING_TIMEOUT_SECONDS * 10))
    while [ ! -f "$2/ready" ] && [ "$steps" -gt 0 ] && kill -0 "$1" 2> /dev/null; do
        steps=$((steps - 1))
        sleep 0.1
    done
    [ -f "$2/ready" ]
}

# on_node STATE_DIRECTORY ARGUMENTS...: runs carousel-shell. Its errors go to the training's log.
on_node() {
    timeout "$TRAINING_TIMEOUT_SECONDS" "$home/bin/carousel-shell" --state "$@" < /dev/null 2>> "$work/out"
}

# Starts the second node, and sets "peer" to its process id. Only a distribution that can manage a ring needs one.
start_peer() {
    has_bundle carousel.cluster && has_bundle carousel.transport.udp || return 0
    mkdir "$work/peer"
    cp "$work/authkey" "$work/peer"
    sed '/keyfile:/s|authkey$|peer/authkey|' "$work/corosync.conf" > "$work/peer/corosync.conf"
    # The first node must get the sockets of the C clients.
    mkdir "$work/peer/etc"
    echo carousel.on-demand.carousel.ipc=never > "$work/peer/etc/framework.properties"
    CAROUSEL_OPTS="-XX:TieredStopAtLevel=1" "$home/bin/carousel-node" --state "$work/peer/state" \
        --etc "$work/peer/etc" --deploy "$work/deploy" -c "$work/peer/corosync.conf" --node node2 > "$work/peer/out" 2>&1 &
    peer=$!
}

# Makes both nodes managed, which includes a TLS connection. The restart of the bundle reads the stored state.
train_management() {
    await_ready "$peer" "$work/peer/state" || return
    steps=$TRAINING_TIMEOUT_SECONDS
    until on_node "$work/state" --tool quorumtool -- -s > /dev/null; do
        [ $((steps -= 1)) -gt 0 ] || return
        sleep 0.5
    done
    on_node "$work/state" -e "cluster adopt --port $TRAINING_PORT" >> "$work/out" || return
    token=$(on_node "$work/state" -e 'cluster token' | sed -n 's/.*carousel cluster adopt //p' | head -n 1)
    [ -n "$token" ] && on_node "$work/peer/state" -e "cluster adopt $token" >> "$work/out" &&
        on_node "$work/state" -e 'bundle:stop carousel.cluster; bundle:start carousel.cluster; cluster status --wait' >> "$work/out"
}

# Sends a short and a fragmented message from each node. Corosync's tools would reach the host's own node if this
# process had no network namespace of its own.
train_traffic() {
    messages="cpg join training; cpg send training short; cpg send training $(printf '%04000d' 0); cpg leave training"
    if has_bundle carousel.service.cpg; then
        [ -z "$peer" ] || on_node "$work/peer/state" -e "$messages" > /dev/null || true
        on_node "$work/state" -e "$messages" > /dev/null || true
    fi
    if [ -n "${CAROUSEL_ALONE:-}" ] && has_bundle carousel.ipc; then
        for tool in corosync-quorumtool corosync-cmapctl corosync-cpgtool; do
            PATH=$PATH:/usr/sbin timeout 10 "$tool" > /dev/null 2>&1 || true
        done
    fi
}
