@NullMarked
package carousel.console.internal.action;

import org.jspecify.annotations.NullMarked;
