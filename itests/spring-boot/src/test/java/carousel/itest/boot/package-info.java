/** Tests the Spring Boot starter. The same sources run with Spring Boot 3 and 4. */
@NullMarked
package carousel.itest.boot;

import org.jspecify.annotations.NullMarked;
