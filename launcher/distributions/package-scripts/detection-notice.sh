# shellcheck shell=sh
# Warns when an upgrade takes the quorum lease and relaying from a node whose file does not ask for them.

# relays_by_default DIRECTORY: succeeds if the release in that directory has those additions for every file.
relays_by_default() {
    "$1/bin/carousel" --version 2> /dev/null | grep -q ' 0\.[3-6]\.'
}

# Reads the output of the new release's check.
print_detection_notice() {
    if grep -q '^note: failure detection is corosync (no quorum lease'; then
        cat >&2 << 'END'
carousel: this upgrade changes the node's failure detection to Corosync's: no quorum lease, relaying or quarantine.
That suits Pacemaker and GFS2. To keep them, add "failure_detection: tolerant" to the section totem on all nodes.
END
    fi
}
