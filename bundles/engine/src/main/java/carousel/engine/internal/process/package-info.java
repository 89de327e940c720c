@NullMarked
package carousel.engine.internal.process;

import org.jspecify.annotations.NullMarked;
