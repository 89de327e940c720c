/** Starts a node: parses the options, owns the state directory, and runs the OSGi framework of a distribution. */
@NullMarked
package carousel.launcher;

import org.jspecify.annotations.NullMarked;
