/**
 * Decides, together with the other nodes, where each singleton application runs. The rules are in
 * services/sam/spec/singletons.md.
 */
@NullMarked
package carousel.service.sam.internal.singleton.placement;

import org.jspecify.annotations.NullMarked;
