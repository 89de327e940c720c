/** Checks the properties in bundles/totem/spec/totem-checklist.md against every datagram and call of every node. */
@NullMarked
package carousel.itest.simulator.check;

import org.jspecify.annotations.NullMarked;
