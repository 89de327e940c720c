@NullMarked
package carousel.service.sam.internal.io;

import org.jspecify.annotations.NullMarked;
