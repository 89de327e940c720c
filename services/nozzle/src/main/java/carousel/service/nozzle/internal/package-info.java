/**
 * Implements the {@code nozzle} section of corosync.conf. {@link carousel.service.nozzle.internal.NozzleService}
 * applies the section, and {@link carousel.service.nozzle.internal.Nozzle} is the open network interface.
 */
@NullMarked
package carousel.service.nozzle.internal;

import org.jspecify.annotations.NullMarked;
