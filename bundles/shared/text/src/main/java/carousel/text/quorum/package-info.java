/** Predicts the decisions of the quorum service, for commands that warn before they change a cluster. */
@NullMarked
package carousel.text.quorum;

import org.jspecify.annotations.NullMarked;
