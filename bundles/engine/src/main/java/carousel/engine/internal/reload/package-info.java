@NullMarked
package carousel.engine.internal.reload;

import org.jspecify.annotations.NullMarked;
