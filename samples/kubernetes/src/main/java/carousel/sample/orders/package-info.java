/** A Spring Boot application for Kubernetes, whose pods number invoices under a lock. */
@NullMarked
package carousel.sample.orders;

import org.jspecify.annotations.NullMarked;
