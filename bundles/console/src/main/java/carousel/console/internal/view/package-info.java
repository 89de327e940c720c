@NullMarked
package carousel.console.internal.view;

import org.jspecify.annotations.NullMarked;
