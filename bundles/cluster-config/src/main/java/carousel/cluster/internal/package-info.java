/**
 * Runs {@code carousel cluster} in a node, by connecting the packages {@code protocol}, {@code net} and {@code store}
 * to the node's services. {@code SetupProgram} writes the first files of a machine. On a running node, {@code Edits}
 * computes the next {@code Revision}, and the {@code ChangeCoordinator} has it validated, decided and installed by the
 * {@code ChangeParticipant} of each member. See bundles/cluster-config/spec/cluster-changes.md.
 */
@NullMarked
package carousel.cluster.internal;

import org.jspecify.annotations.NullMarked;
