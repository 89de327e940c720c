/**
 * The provider interface for transports, which carry knet packets between two addresses. A transport must follow these
 * rules:
 *
 * <ul>
 *   <li>Packets have 1 to 65,535 bytes. Deliver each one whole or not at all. If the transport has a lower limit,
 *       report each longer packet with {@code packetTooLong}. The node then discovers the limit and sends smaller
 *       packets.
 *   <li>Ordered or reliable delivery is not required, because the ring protocol orders and retransmits messages. A late
 *       packet is worse than a lost one, so keep queues short and count dropped packets in {@code lostPackets}.
 *   <li>Both ends of a link use the same port: {@code mcastport}, by default 5405 plus the link number.
 *   <li>Call {@code received} on the event loop. The source must be the peer's address as configured in corosync.conf,
 *       because knet identifies the sender by it.
 *   <li>If {@code isConnected} returns false, the node marks the link as down at its next heartbeat. Otherwise the link
 *       is up as long as the peer responds to heartbeats.
 *   <li>{@code unreachable} and {@code portClosed} report failures that the transport detects before the heartbeats do.
 *       Both take the link down. Neither removes the peer from the ring, because a firewall can cause the same errors.
 *   <li>{@code failed} reports what the transport's own tasks throw unexpectedly.
 *   <li>If {@code open} throws anything, it must first release the address, which the next provider needs.
 *   <li>{@code close} releases the address. Packets that were already sent must still go out, and the listener must not
 *       be called afterwards.
 *   <li>A transport that authenticates its peers implements {@code useKeys}. For each handshake with a wrong key, it
 *       logs the failure and calls {@code authenticationFailed}.
 * </ul>
 */
@Export
@NullMarked
@Version("1.3.0")
package carousel.api.transport;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
