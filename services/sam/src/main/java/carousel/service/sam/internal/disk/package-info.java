/** Describes the mounts and block devices of applications. */
@NullMarked
package carousel.service.sam.internal.disk;

import org.jspecify.annotations.NullMarked;
