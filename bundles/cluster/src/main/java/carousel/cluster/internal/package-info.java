/**
 * Implements {@code carousel cluster}. {@code SetupProgram} writes the first files of a machine. On a running node,
 * {@code Edits} computes the next {@code Revision}, and the {@code Coordinator} has it validated, decided and installed
 * by the {@code Participant} of each member. See docs/protocol/cluster-changes.md.
 */
@NullMarked
package carousel.cluster.internal;

import org.jspecify.annotations.NullMarked;
