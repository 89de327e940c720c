/** Data planes in user space: in memory, between capture files, and on a TUN device. */
@NullMarked
package carousel.service.maglev.internal.balancer.plane;

import org.jspecify.annotations.NullMarked;
