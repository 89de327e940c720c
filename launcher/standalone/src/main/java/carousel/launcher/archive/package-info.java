/**
 * Creates and uses the JVM's class archive, with which a node starts faster. See
 * launcher/standalone/spec/packaging.md.
 */
@NullMarked
package carousel.launcher.archive;

import org.jspecify.annotations.NullMarked;
