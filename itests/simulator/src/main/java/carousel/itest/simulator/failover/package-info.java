/**
 * Checks and measures how a cluster with the link layer reacts to faults (W-1 to W-9 in
 * itests/simulator/spec/simulated-properties.md).
 */
@NullMarked
package carousel.itest.simulator.failover;

import org.jspecify.annotations.NullMarked;
