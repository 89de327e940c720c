# shellcheck shell=bash
# The scenarios of divergence.pml, which ./check sources. bundles/coordination/spec/replication-model.md explains the
# bounds.

compile divergence 'detected|noFalseAlarm'

scenario reverted-disk 'TERMS=3 ENTRIES=3 VALUES=4' compare-terms compare-fingerprints
scenario reverted-memory 'TERMS=2 ENTRIES=3 VALUES=4 MEMORY=1' compare-checksums
