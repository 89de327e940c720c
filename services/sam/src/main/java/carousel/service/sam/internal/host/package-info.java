@NullMarked
package carousel.service.sam.internal.host;

import org.jspecify.annotations.NullMarked;
