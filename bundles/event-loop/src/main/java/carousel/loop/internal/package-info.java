/** The event loop implementation: one Netty thread, and timers that are cheap to restart. */
@NullMarked
package carousel.loop.internal;

import org.jspecify.annotations.NullMarked;
