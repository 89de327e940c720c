# shellcheck shell=bash
# The scenarios of founding.pml, which ./check sources. docs/protocol/replication-model.md explains the bounds.

compile founding oneLineage

scenario foundings 'TERMS=2 DISK_LOSSES=3' found-with-all founders-have-no-state founders-named-first vote-ends-founding

reachable start-over 'GOAL=second-lineage TERMS=2 DISK_LOSSES=3'
