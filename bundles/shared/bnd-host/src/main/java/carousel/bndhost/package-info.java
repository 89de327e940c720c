/** Hosts a node in bnd's launcher. */
@NullMarked
package carousel.bndhost;

import org.jspecify.annotations.NullMarked;
