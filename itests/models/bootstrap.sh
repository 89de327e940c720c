# shellcheck shell=bash
# The scenarios of bootstrap.pml, which ./check sources. bundles/coordination/spec/replication-model.md explains the
# bounds.

compile bootstrap oneClusterId

scenario bootstraps 'TERMS=2 DISK_LOSSES=3' \
    bootstrap-with-all voters-have-no-state voters-named-first vote-ends-bootstrap

reachable start-over 'GOAL=second-cluster TERMS=2 DISK_LOSSES=3'
