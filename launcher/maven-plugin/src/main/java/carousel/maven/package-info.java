/** The Maven plugin with which users build their own distributions. */
@NullMarked
package carousel.maven;

import org.jspecify.annotations.NullMarked;
