/**
 * The shell commands with which {@code ./carousel bench growth} calls the Java API. Each takes the name of a job and
 * a size, and returns the number of items for which it has seen the correct result.
 */
@NullMarked
package carousel.itest.growth;

import org.jspecify.annotations.NullMarked;
