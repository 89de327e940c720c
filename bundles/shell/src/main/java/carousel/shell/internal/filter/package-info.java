/** The commands for pipes and scripts, such as {@code grep}, {@code sort} and {@code each}. */
@NullMarked
package carousel.shell.internal.filter;

import org.jspecify.annotations.NullMarked;
