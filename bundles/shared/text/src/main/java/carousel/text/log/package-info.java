/** Logging helpers that the build copies into the bundles that use them: rate limits, and failures of futures. */
@NullMarked
package carousel.text.log;

import org.jspecify.annotations.NullMarked;
