/** Exports a node's statistics for monitoring, as OpenMetrics text and through JMX. */
@NullMarked
package carousel.metrics.internal;

import org.jspecify.annotations.NullMarked;
