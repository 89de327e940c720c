/** Passes the token: its timers, flow control, retransmissions and the hold on an idle ring. */
@NullMarked
package carousel.totem.internal.token;

import org.jspecify.annotations.NullMarked;
