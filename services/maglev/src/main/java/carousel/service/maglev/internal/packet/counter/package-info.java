@NullMarked
package carousel.service.maglev.internal.packet.counter;

import org.jspecify.annotations.NullMarked;
