/** Provides information about the machine on which a file is read. */
@NullMarked
package carousel.config.internal.host;

import org.jspecify.annotations.NullMarked;
