/** The same program on a node of its own and on JGroups, for {@code run-jgroups}. */
@NullMarked
package carousel.benchmarks.group;

import org.jspecify.annotations.NullMarked;
