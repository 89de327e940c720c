/** Parses the lines, sections and keys of corosync.conf, and validates each one in isolation. */
@NullMarked
package carousel.config.internal.grammar;

import org.jspecify.annotations.NullMarked;
