/**
 * The deterministic state machine that holds all maps, counters and locks of one group, and its encodings. Every member
 * applies the same commands in the same order, so nothing here may depend on a clock or a local setting.
 *
 * <ul>
 *   <li>A <i>table</i> holds the entries of one map. All counters share one further table.
 *   <li>A <i>ticket</i> is one request in the queue of a lock. The first ticket holds the lock.
 *   <li>A <i>revision</i> is a number that rises with each log entry. The revision of a grant is its fencing token.
 *   <li>A member's <i>session</i> lasts until the group removes the member. Its tickets, its <i>ephemeral</i> entries
 *       and its unfinished restore end with it.
 *   <li>The <i>clock</i> of the {@link carousel.blocks.internal.objects.Expiries} is part of the state.
 *   <li>A restore <i>stages</i> the entries of a backup next to the visible tables, and then <i>swaps</i> the two.
 * </ul>
 *
 * <p>The rules for sessions are Z-13 and Z-18 in bundles/coordination/spec/replication.md.
 */
@NullMarked
package carousel.blocks.internal.objects;

import org.jspecify.annotations.NullMarked;
