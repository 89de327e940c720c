/** Decides, together with the other nodes, where each singleton application runs. */
@NullMarked
package carousel.service.sam.internal.singleton;

import org.jspecify.annotations.NullMarked;
