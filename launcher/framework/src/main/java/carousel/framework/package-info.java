/**
 * Runs a node inside another application's JVM: its OSGi framework, its configuration, and for tests its loopback
 * addresses and network faults.
 */
@NullMarked
package carousel.framework;

import org.jspecify.annotations.NullMarked;
