/** Creates and uses the JVM's class archive, with which a node starts faster. */
@NullMarked
package carousel.launcher.archive;

import org.jspecify.annotations.NullMarked;
