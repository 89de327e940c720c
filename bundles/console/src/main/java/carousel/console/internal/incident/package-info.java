/** Collects incident archives and draws their sequence charts. */
@NullMarked
package carousel.console.internal.incident;

import org.jspecify.annotations.NullMarked;
