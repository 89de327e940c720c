/** The control plane: configuration, agreement between nodes, health checks, and the resulting forwarding state. */
@NullMarked
package carousel.service.maglev.internal.control;

import org.jspecify.annotations.NullMarked;
