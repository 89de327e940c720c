/** Sends and reassembles the messages of {@link carousel.blocks.GroupRequests}. */
@NullMarked
package carousel.blocks.internal.requests;

import org.jspecify.annotations.NullMarked;
