/**
 * The Raft log, its entries and the protocol's own state that they build up.
 *
 * <ul>
 *   <li>A lineage identifies one history of a group. Terms and indexes are comparable only within a lineage.
 *   <li>A seat binds a voting node to the identity of the member that votes for it.
 *   <li>A stamp numbers a committed entry: the configuration's stamp base plus the entry's index.
 *   <li>The ledger is the configuration and the members' sessions at the commit index.
 * </ul>
 */
@NullMarked
package carousel.blocks.internal.replication.log;

import org.jspecify.annotations.NullMarked;
