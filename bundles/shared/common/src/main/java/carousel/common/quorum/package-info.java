/** Predicts the decisions of the quorum service, for commands that warn before they change a cluster. */
@NullMarked
package carousel.common.quorum;

import org.jspecify.annotations.NullMarked;
