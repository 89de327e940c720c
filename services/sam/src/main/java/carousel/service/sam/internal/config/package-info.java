@NullMarked
package carousel.service.sam.internal.config;

import org.jspecify.annotations.NullMarked;
