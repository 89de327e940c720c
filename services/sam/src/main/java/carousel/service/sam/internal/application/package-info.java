/** Starts, checks, restarts and stops applications. The manual is docs/features/supervision.md. */
@NullMarked
package carousel.service.sam.internal.application;

import org.jspecify.annotations.NullMarked;
