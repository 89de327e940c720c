/** Packs, stores, reassembles and delivers the ring's messages. */
@NullMarked
package carousel.totem.internal.message;

import org.jspecify.annotations.NullMarked;
