/** A sample application of process groups: a savings account that every node of a ring keeps in memory. */
@NullMarked
package carousel.sample.savings.internal;

import org.jspecify.annotations.NullMarked;
