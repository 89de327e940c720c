/**
 * The command {@code coordinator}, and the problems of coordinators. Both use the JMX beans, because the bundle {@code
 * carousel.blocks} is optional.
 */
@NullMarked
package carousel.shell.internal.coordinator;

import org.jspecify.annotations.NullMarked;
