# shellcheck shell=bash
# The scenarios of lease.pml, which ./check sources. bundles/totem/spec/lease-model.md explains the bounds.
# DELAYED, RESTARTING, SUSPENDING, PAUSING and SHORT are sets with one bit for each node.
# MEMBER_SETS has one bit for each such set.

compile lease 'notEvicted|onePartition|lossReported'

three='NODES=3 LAST_VOTES=1 HOLDERS=1'
four='NODES=4 LAST_VOTES=1 HOLDERS=1'
weighted='NODES=4 LAST_VOTES=2 HOLDERS=1'
two_holders='NODES=3 LAST_VOTES=1 HOLDERS=2'
releases='LEAVES=1 NOTES=1'
three_rings="MEMBER_SETS=$((1 << 2#0011 | 1 << 2#1101 | 1 << 2#1010))"
rescue_sets=$((1 << 2#011 | 1 << 2#100 | 1 << 2#110))
settling_sets=$((1 << 2#1110 | 1 << 2#1010))
outside='TICKS=2 OUTSIDE=1'

scenario drift "$three SEQUENCES=2 TICKS=2 ANY_DRIFT=1 DELAYED=6" count-from-ping drift-margin clock-at-query
scenario renewals "$three SEQUENCES=3 TICKS=2" latest-end second-rotation
scenario delays "$three SEQUENCES=3 TICKS=1 DELAYED=6" \
    gate gate-at-every-member promise-to-members promise-outlives-ring accept-checks-since first-ring-sequence
scenario merges "$three SEQUENCES=4 TICKS=1 NOTES=1" discard-before-note note-sequence
scenario releases "$three SEQUENCES=3 TICKS=1 DELAYED=2 $releases" \
    accept-checks-current discard-before-leave leave-stops-accepting leave-until-newer-ring leave-sequence
scenario restarts "$three SEQUENCES=3 TICKS=1 RESTARTS=1 RESTARTING=7" \
    restart-wait settled-quorum settled-candidates settled-excludes-self stored-sequence settling-keeps-promises
scenario all-faults "$three SEQUENCES=3 TICKS=1 DELAYED=2 RESTARTS=1 RESTARTING=7 $releases" release-after-restart
scenario four-nodes "$four SEQUENCES=2 TICKS=1 DELAYED=14 $releases"
scenario weighted-restarts "$weighted SEQUENCES=2 TICKS=1 RESTARTS=2 RESTARTING=6" \
    settled-after-start lease-needs-quorum
scenario weighted-notes "$weighted SEQUENCES=4 TICKS=1 NOTES=1 $three_rings" note-strictly-newer
scenario two-holders "$two_holders SEQUENCES=2 TICKS=2" view-needs-quorum
scenario two-releasing "$two_holders SEQUENCES=2 TICKS=1 ANY_DRIFT=1 $releases"
scenario real-rates "$three SEQUENCES=2 TICKS=2 ANY_DRIFT=1 REAL_RATES=1" margin-for-both-clocks
scenario suspends "$three SEQUENCES=3 TICKS=1 DELAYED=2 SUSPENDING=7" \
    suspend-ends-lease suspend-drops-pongs renewal-covers-gap
scenario hypervisor-pauses "$three SEQUENCES=3 TICKS=1 DELAYED=2 PAUSING=7" left-out-ends-lease
scenario outside "$three SEQUENCES=3 $outside" outside-gate
scenario outside-delays "$three SEQUENCES=3 $outside DELAYED=4 MEMBER_SETS=$rescue_sets"
scenario outside-releases "$three SEQUENCES=3 $outside $releases MEMBER_SETS=$((rescue_sets | 1 << 2#001))" \
    outside-release-sequence
scenario outside-restarts "$three SEQUENCES=4 $outside RESTARTS=1 RESTARTING=4 MEMBER_SETS=$rescue_sets" \
    outside-only-extends
scenario clean-restarts "$three SEQUENCES=3 TICKS=1 RESTARTS=2 RESTARTING=2 CLEAN_STOPS=1 $releases" \
    store-promises store-inherited record-used-once stored-release-sequence
scenario clean-outside "$three SEQUENCES=3 $outside RESTARTS=1 RESTARTING=4 CLEAN_STOPS=1 MEMBER_SETS=$rescue_sets" \
    store-outside
scenario settling "$weighted SEQUENCES=3 TICKS=1 RESTARTS=1 RESTARTING=2 CLEAN_STOPS=1 MEMBER_SETS=$settling_sets" \
    settling-needs-holders
scenario shortening "$three SEQUENCES=2 TICKS=2 RESTARTS=2 RESTARTING=6 SHORTENING=1" \
    count-promised-time wait-for-shorter-peer one-change-at-a-time
scenario mixed-times "$three SEQUENCES=2 TICKS=2 RESTARTS=2 RESTARTING=6 SHORTENING=1 SHORT=2" lease-of-shortest

reachable failover "GOAL=failover $two_holders SEQUENCES=2 TICKS=2"
reachable merge "GOAL=merge $three SEQUENCES=3 TICKS=1"
reachable release-by-leave "GOAL=eviction $three SEQUENCES=3 TICKS=1 FROZEN=1 LEAVES=1"
reachable release-by-note "GOAL=eviction $three SEQUENCES=3 TICKS=1 FROZEN=1 NOTES=1"
reachable early-commit "GOAL=early-commit $weighted SEQUENCES=2 TICKS=1 RESTARTS=2 RESTARTING=6"
reachable clean-restart "GOAL=clean-restart $three SEQUENCES=2 TICKS=1 FROZEN=1 LEAVES=1 RESTARTS=1 RESTARTING=2 CLEAN_STOPS=1"
reachable renewal "GOAL=renewal $three SEQUENCES=2 TICKS=1"
reachable stale-quorum "GOAL=stale-quorum $three SEQUENCES=2 TICKS=1 PAUSING=1"
reachable rescue "GOAL=rescue $three SEQUENCES=2 $outside"

if begin_large_scenarios; then
    scenario large-drift "$three SEQUENCES=3 TICKS=2 ANY_DRIFT=1 DELAYED=2"
    scenario large-merges "$three SEQUENCES=4 TICKS=1 DELAYED=2 $releases"
    scenario large-restarts "$three SEQUENCES=3 TICKS=2 RESTARTS=2 RESTARTING=7"
    scenario large-weighted "$weighted SEQUENCES=3 TICKS=1 NOTES=1"
    scenario large-two-holders "$two_holders SEQUENCES=3 TICKS=1"
fi
