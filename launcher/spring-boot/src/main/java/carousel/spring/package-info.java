/** Configures an embedded node from a Spring Boot application's {@code carousel.*} properties. */
@NullMarked
package carousel.spring;

import org.jspecify.annotations.NullMarked;
