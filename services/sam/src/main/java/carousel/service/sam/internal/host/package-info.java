/** Starts, probes and kills processes on the local machine, and manages their output. */
@NullMarked
package carousel.service.sam.internal.host;

import org.jspecify.annotations.NullMarked;
