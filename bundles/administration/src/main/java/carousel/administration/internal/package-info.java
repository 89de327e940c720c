/**
 * Bundles, commands and configuration for all nodes at once. An {@code Initiator} gives orders to the {@code Peers}, the nodes that have the key; on each a
 * {@code Participant} carries them out and keeps the node as the {@code Catalogue} says.
 */
@NullMarked
package carousel.administration.internal;

import org.jspecify.annotations.NullMarked;
