/** Derives the supervisor's problems and offers for the status of the cluster. */
@NullMarked
package carousel.service.sam.internal.report;

import org.jspecify.annotations.NullMarked;
