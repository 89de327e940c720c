@NullMarked
package carousel.service.maglev.internal.packet.ip;

import org.jspecify.annotations.NullMarked;
