/** Checks and measures how a cluster with the link layer reacts to faults (W-1 to W-5 in docs/simulator.md). */
@NullMarked
package carousel.itest.simulator.failover;

import org.jspecify.annotations.NullMarked;
