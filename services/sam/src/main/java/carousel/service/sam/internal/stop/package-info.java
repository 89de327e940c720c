/** Decides how long a stop may take, and reports the applications that had to be killed. */
@NullMarked
package carousel.service.sam.internal.stop;

import org.jspecify.annotations.NullMarked;
