/** An interactive demo of a ring with three nodes. */
@NullMarked
package carousel.launcher.demo;

import org.jspecify.annotations.NullMarked;
