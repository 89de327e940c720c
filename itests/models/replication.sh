# shellcheck shell=bash
# The scenarios of replication.pml, which ./check sources. bundles/coordination/spec/replication-model.md explains the
# bounds.

compile replication 'oneLeaderPerTerm|agreement|durability|uniqueTokens|risingTokens|appliesLeadersEntry'

three='NODES=3 SIZE=3 VOTERS=3'
four='NODES=4 SIZE=4 VOTERS=4'
spare='NODES=4 SIZE=3 VOTERS=3'

scenario elections "$three TERMS=4 ENTRIES=3" \
    one-vote-per-term vote-checks-log append-checks-term commit-current-term counter-has-entry acks-of-one-term
scenario crashes "$three TERMS=3 ENTRIES=2 CRASHES=2" \
    no-vote-after-restart voter-syncs-term candidate-syncs sync-before-ack term-before-ack counter-has-synced
scenario lost-disks "$three TERMS=3 ENTRIES=2 DISK_LOSSES=2" \
    new-identity takeover-of-minority takeover-all-vote takeover-chosen-first
scenario non-voter "$spare TERMS=3 ENTRIES=2 DISK_LOSSES=1" candidate-is-voter
scenario removed-voter "$spare LEAVING=1 TERMS=3 ENTRIES=2 DISK_LOSSES=1" learner-needs-all
scenario two-voters "NODES=2 SIZE=2 VOTERS=2 TERMS=3 ENTRIES=5 DISK_LOSSES=2 CHANGEABLE=2" takeover-not-changing
scenario vacancy "NODES=3 SIZE=3 VOTERS=2 TERMS=3 ENTRIES=3 DISK_LOSSES=1 CHANGEABLE=2"
scenario shrink-three "$three CHANGING=1 TERMS=3 ENTRIES=4 CHANGEABLE=3" one-change-at-a-time
scenario shrink-four "$four CHANGING=1 TERMS=3 ENTRIES=3 CHANGEABLE=2" commit-before-change
scenario grow "$spare CHANGING=1 TERMS=3 ENTRIES=3 CHANGEABLE=2"
scenario replace "$three TERMS=2 ENTRIES=4 DISK_LOSSES=1 CHANGEABLE=1" vacate-before-fill
scenario change-and-loss "$three CHANGING=1 TERMS=3 ENTRIES=3 DISK_LOSSES=1 CHANGEABLE=1" takeover-of-committed
scenario all-faults "$three CHANGING=1 TERMS=2 ENTRIES=3 CRASHES=1 DISK_LOSSES=1 CHANGEABLE=1"

if begin_large_scenarios; then
    scenario large-crashes "$three TERMS=3 ENTRIES=3 CRASHES=2"
    scenario large-lost-disks "$four TERMS=3 ENTRIES=2 DISK_LOSSES=2"
    scenario large-changes "$four CHANGING=1 TERMS=3 ENTRIES=3 CHANGEABLE=4"
    scenario large-replace "$three TERMS=3 ENTRIES=4 DISK_LOSSES=1 CHANGEABLE=1"
    scenario large-all-faults "$three CHANGING=1 TERMS=3 ENTRIES=2 CRASHES=1 DISK_LOSSES=1 CHANGEABLE=1"
fi
