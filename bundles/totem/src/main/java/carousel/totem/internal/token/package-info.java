@NullMarked
package carousel.totem.internal.token;

import org.jspecify.annotations.NullMarked;
