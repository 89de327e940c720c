/** Elects the owners of floating addresses, and serves those that this node owns. */
@NullMarked
package carousel.service.maglev.internal.floating;

import org.jspecify.annotations.NullMarked;
