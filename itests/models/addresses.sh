# shellcheck shell=bash
# The scenarios of addresses.pml, which ./check sources. bundles/coordination/spec/replication-model.md explains the
# bounds. RUNNING is a set with one bit for each node.

compile addresses 'votersHaveAddresses|noLostChange|canUndo'

scenario concurrent-changes 'RUNNING=15 CALLS=4' \
    addresses-have-version voter-keeps-address address-before-voter check-latest-addresses
scenario mistyped-address 'RUNNING=3 CALLS=4' catch-up-before-voter only-voters-count

reachable undo 'GOAL=undo RUNNING=3 CALLS=2'
