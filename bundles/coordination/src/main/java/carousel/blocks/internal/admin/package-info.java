/** Implements the operator's operations, including the backup file and its restore (replication-backup). */
@NullMarked
package carousel.blocks.internal.admin;

import org.jspecify.annotations.NullMarked;
