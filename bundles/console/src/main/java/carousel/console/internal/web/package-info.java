@NullMarked
package carousel.console.internal.web;

import org.jspecify.annotations.NullMarked;
