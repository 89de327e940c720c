/** Checks that the Java snippets in the manual compile. */
@NullMarked
package carousel.itest.snippets;

import org.jspecify.annotations.NullMarked;
