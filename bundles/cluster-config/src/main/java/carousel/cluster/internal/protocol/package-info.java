/** Computes, validates and decides the next revision. It reaches other members only through {@code Network}. */
@NullMarked
package carousel.cluster.internal.protocol;

import org.jspecify.annotations.NullMarked;
