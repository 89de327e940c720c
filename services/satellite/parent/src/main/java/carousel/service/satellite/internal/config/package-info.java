/** Parses the section {@code satellites} of corosync.conf. */
@NullMarked
package carousel.service.satellite.internal.config;

import org.jspecify.annotations.NullMarked;
