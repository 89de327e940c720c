/**
 * Replicates a state machine with Raft. "The thesis" is Diego Ongaro's "Consensus: Bridging Theory and Practice", and
 * the rules Z-1 to Z-22 are in bundles/coordination/spec/replication.md.
 *
 * <p>Start with {@code Engine}, which receives all events. {@code Consensus} has the state that Raft defines. {@code
 * RaftInbox} checks each message, and {@code Roles} passes it to {@code RaftElection}, {@code RaftLeader} or {@code
 * RaftFollower}. One protocol thread runs all of these. It never blocks: the state machine and the disk have threads of
 * their own.
 *
 * <p>Terms, indexes, votes, commits and snapshots mean what they do in the thesis. The other terms are:
 *
 * <dl>
 *   <dt>Member
 *   <dd>A server that is also a client: it has the log and the state, and its application submits commands.
 *   <dt>Process
 *   <dd>A random number for one uninterrupted presence of a member in the process group.
 *   <dt>Identity
 *   <dd>The thesis's server id. It is random and lives as long as the member's data, so a member that has lost its disk
 *       cannot break the promises of its predecessor.
 *   <dt>Voter, learner
 *   <dd>A voter is a node, with the identity that votes for it. Without one it is vacant, but still counts toward the
 *       size of a majority. All other members are learners.
 *   <dt>Cluster id, bootstrap, generation
 *   <dd>A cluster id names one history of a group, which members without state begin by bootstrapping. An
 *       operator's decision to accept a loss begins its next generation.
 *   <dt>Takeover
 *   <dd>An election that also replaces the voters that have lost their data by their successors.
 *   <dt>Session, incarnation
 *   <dd>The thesis's client session, one per process. Locks and ephemeral entries end with it. The incarnation is its id.
 *   <dt>Lease
 *   <dd>The time for which no leader ends a session. It only tells a holder when to stop; commits and reads need none.
 *   <dt>Revision
 *   <dd>A number that rises with each entry, also across cluster ids. Fencing tokens and incarnations are revisions.
 *   <dt>Committed state
 *   <dd>The protocol's own state at the commit index: the configuration, the sessions and the checksums.
 *   <dt>Report
 *   <dd>A member's description of itself. Reports announce the leader and serve as pre-votes.
 *   <dt>Witness
 *   <dd>A member that is asked to confirm that the leader's term is still current, for a read or a lease.
 *   <dt>Barrier
 *   <dd>The thesis's read index: a wait until this member has everything that was committed before a call.
 *   <dt>Tick, review
 *   <dd>A tick is 200 ms in which this member ran. A review derives its role and availability again from its state.
 * </dl>
 */
@NullMarked
package carousel.blocks.internal.raft;

import org.jspecify.annotations.NullMarked;
