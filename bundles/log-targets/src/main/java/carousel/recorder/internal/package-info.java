/** The node's log targets, the flight recorder, and the bridge from the OSGi log. */
@NullMarked
package carousel.recorder.internal;

import org.jspecify.annotations.NullMarked;
