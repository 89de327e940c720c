/**
 * The server side of libqb's IPC transport (ipc-wire 1 to 5): a setup socket per service, and connections over shared
 * memory or datagram sockets.
 */
@NullMarked
package carousel.ipc.internal.server;

import org.jspecify.annotations.NullMarked;
