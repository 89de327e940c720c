/**
 * The {@code sctp} transport. {@link carousel.transport.sctp.internal.SctpLink} has the connection logic, and {@link
 * carousel.transport.sctp.internal.KernelSctp} manages the sockets.
 */
@NullMarked
package carousel.transport.sctp.internal;

import org.jspecify.annotations.NullMarked;
