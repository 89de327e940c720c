/** Parses network addresses. */
@NullMarked
package carousel.text.net;

import org.jspecify.annotations.NullMarked;
