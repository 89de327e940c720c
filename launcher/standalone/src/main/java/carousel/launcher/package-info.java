/**
 * Starts a node: parses the options, owns the state directory, and runs the OSGi framework of a distribution.
 * launcher/standalone/spec/osgi-properties.md lists what it offers to the bundles.
 */
@NullMarked
package carousel.launcher;

import org.jspecify.annotations.NullMarked;
