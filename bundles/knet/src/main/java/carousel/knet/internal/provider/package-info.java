/** Checks providers before they carry traffic, and drops those that fail. */
@NullMarked
package carousel.knet.internal.provider;

import org.jspecify.annotations.NullMarked;
