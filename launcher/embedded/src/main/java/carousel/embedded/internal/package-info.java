/** Parts of an embedded node that are not API. */
@NullMarked
package carousel.embedded.internal;

import org.jspecify.annotations.NullMarked;
