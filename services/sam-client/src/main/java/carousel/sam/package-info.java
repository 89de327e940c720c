/**
 * The client library for applications that a Carousel node supervises. It provides heartbeats, the instance number and
 * data that survives a restart of the application.
 */
@NullMarked
package carousel.sam;

import org.jspecify.annotations.NullMarked;
