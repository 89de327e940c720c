/**
 * The {@code tcp} and {@code tls} transports. {@link carousel.transport.tcp.internal.TcpLink} has the connection logic,
 * {@link carousel.transport.tcp.internal.NettySockets} manages the sockets, and {@link
 * carousel.transport.tcp.internal.ClusterTlsContext} holds the keys.
 */
@NullMarked
package carousel.transport.tcp.internal;

import org.jspecify.annotations.NullMarked;
