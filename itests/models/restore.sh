# shellcheck shell=bash
# The scenarios of restore.pml, which ./check sources. bundles/coordination/spec/replication-model.md explains the
# bounds.

compile restore risingTokens

scenario working-clock 'CLOCK=1 GRANTS=7 INCIDENTS=3' recovery-uses-clock start-raises-revisions
scenario stopped-clock 'CLOCK=0 GRANTS=7 INCIDENTS=3' revision-margin restore-raises-revisions
