@NullMarked
package carousel.engine.internal.service;

import org.jspecify.annotations.NullMarked;
