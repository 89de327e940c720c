/** Connects the ring to its links, persists its id and records its membership changes. */
@NullMarked
package carousel.engine.internal.ring;

import org.jspecify.annotations.NullMarked;
