@NullMarked
package carousel.engine.internal.ring;

import org.jspecify.annotations.NullMarked;
