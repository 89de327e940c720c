# shellcheck shell=bash
# The scenarios of sessions.pml, which ./check sources. bundles/coordination/spec/replication-model.md explains the
# bounds.

compile sessions 'oneHolder|writeInSession|conditionHolds'

scenario leases 'TERMS=3 DRIFT=1' lease-from-heartbeat majority-confirms confirm-each-heartbeat commit-before-grant \
    no-grant-after-end wait-after-grant wait-after-election wait-for-slow-clock revoke-before-leave
scenario writes 'TERMS=2 WRITES=1' write-keeps-session apply-checks-session condition-at-apply

reachable new-leader-renews 'GOAL=renewal TERMS=3'
