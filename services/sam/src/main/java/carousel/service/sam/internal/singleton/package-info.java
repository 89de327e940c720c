/** Runs singletons on this node: judges whether it can serve them, and applies the decisions of the placement. */
@NullMarked
package carousel.service.sam.internal.singleton;

import org.jspecify.annotations.NullMarked;
