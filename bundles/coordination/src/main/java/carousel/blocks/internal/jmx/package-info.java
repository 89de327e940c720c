/**
 * Offers a coordinator's {@link carousel.blocks.admin.Administration} as an MXBean. The shell command {@code
 * coordinator} is a client of that bean, so the names of its attributes, operations and items must not change.
 */
@NullMarked
package carousel.blocks.internal.jmx;

import org.jspecify.annotations.NullMarked;
