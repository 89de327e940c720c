/**
 * The node: builds the ring and links from a configuration, dispatches messages to services and runs service
 * synchronisation.
 */
@NullMarked
package carousel.engine.internal;

import org.jspecify.annotations.NullMarked;
