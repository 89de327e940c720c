/** Describes and watches the disks of singletons: their mounts, block devices and reservations. */
@NullMarked
package carousel.service.sam.internal.disk;

import org.jspecify.annotations.NullMarked;
