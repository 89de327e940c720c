/**
 * The link manager: wire formats, links and their heartbeat, path MTU discovery, fragmentation, duplicate suppression,
 * compression and crypto.
 *
 * <p>{@code KnetComponent} opens one {@code KnetHandle} per node, which connects these parts:
 *
 * <ul>
 * <li>Sending: {@code Transmitter} uses {@code Compression} and {@code SequenceNumbers}. {@code FragmentWriter}
 *     fragments the message and encrypts it with {@code CryptoSlots}. The packets go to the active links of each {@code
 *     PeerHost}.
 * <li>Receiving: packets pass through {@code SharedEndpoint} (one per local address), {@code PacketReceiver} (decrypts,
 *     validates and dispatches), {@code DuplicateWindow}, {@code Reassembly} and {@code Compression}.
 * <li>Links: {@code HeartbeatTimer} runs the periodic checks, {@code LinkStates} handles links going up and down,
 *     {@code PathMtuDiscovery} finds the MTU, and {@code ControlSender} sends pings, pongs, probes and replies.
 * <li>Connectivity: {@code ConnectivityMonitor} probes suspect paths, exchanges reports and selects relays.
 * <li>Formats: the package {@code wire} has the packet layouts, and {@code CryptoOverhead} calculates lengths.
 * </ul>
 *
 * <p>A number after "knet-wire" is a section of {@code bundles/knet/spec/knet-wire.md}.
 */
@NullMarked
package carousel.knet.internal;

import org.jspecify.annotations.NullMarked;
