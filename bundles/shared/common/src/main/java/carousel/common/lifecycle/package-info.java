/** Timeouts for the starts and stops of deployed bundles and their components. */
@NullMarked
package carousel.common.lifecycle;

import org.jspecify.annotations.NullMarked;
