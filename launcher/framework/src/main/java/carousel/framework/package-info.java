/** Runs a node inside another application's JVM: its OSGi framework, its configuration and its loopback addresses. */
@NullMarked
package carousel.framework;

import org.jspecify.annotations.NullMarked;
