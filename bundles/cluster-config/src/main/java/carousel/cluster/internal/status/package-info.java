/** The command {@code cluster status}. */
@NullMarked
package carousel.cluster.internal.status;

import org.jspecify.annotations.NullMarked;
