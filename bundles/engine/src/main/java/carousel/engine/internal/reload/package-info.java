/** Applies configuration changes to a running node. */
@NullMarked
package carousel.engine.internal.reload;

import org.jspecify.annotations.NullMarked;
