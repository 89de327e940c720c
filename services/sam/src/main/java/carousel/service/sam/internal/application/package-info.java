@NullMarked
package carousel.service.sam.internal.application;

import org.jspecify.annotations.NullMarked;
