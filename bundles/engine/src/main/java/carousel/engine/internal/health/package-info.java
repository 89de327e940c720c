/** Collects the problems of this node's services and of the other members into one list. */
@NullMarked
package carousel.engine.internal.health;

import org.jspecify.annotations.NullMarked;
