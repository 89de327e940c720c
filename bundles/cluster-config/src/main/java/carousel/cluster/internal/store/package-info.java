/** The state on which the members agree, its encoding, and the files that hold it on each member. */
@NullMarked
package carousel.cluster.internal.store;

import org.jspecify.annotations.NullMarked;
