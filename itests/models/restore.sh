# shellcheck shell=bash
# The scenarios of restore.pml, which ./check sources. docs/protocol/replication-model.md explains the bounds.

compile restore risingTokens

scenario working-clock 'CLOCK=1 GRANTS=7 INCIDENTS=3' recovery-uses-clock start-raises-stamps
scenario stopped-clock 'CLOCK=0 GRANTS=7 INCIDENTS=3' stamp-margin restore-raises-stamps
