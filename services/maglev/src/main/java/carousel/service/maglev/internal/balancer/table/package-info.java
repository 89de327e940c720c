/** Lookup tables by Google's Maglev algorithm. The same backends give the same table on every node. */
@NullMarked
package carousel.service.maglev.internal.balancer.table;

import org.jspecify.annotations.NullMarked;
