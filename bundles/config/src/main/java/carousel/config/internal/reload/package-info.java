/** Determines the changes that a running node must make when its configuration is reloaded. */
@NullMarked
package carousel.config.internal.reload;

import org.jspecify.annotations.NullMarked;
