# shellcheck shell=bash
# The scenarios of addresses.pml, which ./check sources. docs/protocol/replication-model.md explains the bounds.
# RUNNING is a set with one bit for each node.

compile addresses 'votersHaveAddresses|noLostChange|canUndo'

scenario concurrent-changes 'RUNNING=15 CALLS=4' \
    addresses-have-version voter-keeps-address address-before-seat check-latest-addresses
scenario mistyped-address 'RUNNING=3 CALLS=4' catch-up-before-seat only-voters-count

reachable undo 'GOAL=undo RUNNING=3 CALLS=2'
