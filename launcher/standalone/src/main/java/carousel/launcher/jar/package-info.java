/**
 * Runs a distribution that is packed into one executable jar, unpacking it at the first start. This is the only package
 * at the top level of that jar, so it must not depend on other packages of Carousel.
 */
@NullMarked
package carousel.launcher.jar;

import org.jspecify.annotations.NullMarked;
