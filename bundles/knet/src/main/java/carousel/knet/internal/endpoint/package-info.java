/** The local addresses that links share, and their transport providers. */
@NullMarked
package carousel.knet.internal.endpoint;

import org.jspecify.annotations.NullMarked;
