@NullMarked
package carousel.console.internal.support;

import org.jspecify.annotations.NullMarked;
