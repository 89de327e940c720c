@NullMarked
package carousel.service.maglev.internal.packet.selection;

import org.jspecify.annotations.NullMarked;
