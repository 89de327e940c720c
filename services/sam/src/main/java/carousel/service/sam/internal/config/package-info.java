/** Parses the {@code sam} section of corosync.conf. */
@NullMarked
package carousel.service.sam.internal.config;

import org.jspecify.annotations.NullMarked;
