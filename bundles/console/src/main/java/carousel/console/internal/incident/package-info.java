@NullMarked
package carousel.console.internal.incident;

import org.jspecify.annotations.NullMarked;
