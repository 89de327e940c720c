/** Monitoring of the machine: memory, load and the watchdog. */
@NullMarked
package carousel.service.mon.internal;

import org.jspecify.annotations.NullMarked;
