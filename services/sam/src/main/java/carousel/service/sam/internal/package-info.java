/** Connects the supervisor (sam_overview(3)) to the node's services, and its features to each other. */
@NullMarked
package carousel.service.sam.internal;

import org.jspecify.annotations.NullMarked;
