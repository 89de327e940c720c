/** Predicts what the stop of bundles breaks, for the shell, the console and {@code carousel undeploy}. */
@NullMarked
package carousel.replacement.prediction;

import org.jspecify.annotations.NullMarked;
