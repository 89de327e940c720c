@NullMarked
package carousel.totem.internal.membership;

import org.jspecify.annotations.NullMarked;
