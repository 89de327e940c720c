@NullMarked
package carousel.totem.internal.message;

import org.jspecify.annotations.NullMarked;
