/**
 * Decides, together with the other nodes, where each singleton application runs. The rules are in
 * docs/protocol/singletons.md.
 */
@NullMarked
package carousel.service.sam.internal.singleton;

import org.jspecify.annotations.NullMarked;
