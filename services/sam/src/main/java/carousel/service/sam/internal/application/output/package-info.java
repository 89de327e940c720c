/** The files that receive the output of applications. */
@NullMarked
package carousel.service.sam.internal.application.output;

import org.jspecify.annotations.NullMarked;
