/**
 * Carousel's additions to knet, which {@code bundles/knet/spec/knet-connectivity.md} specifies.
 *
 * <p>{@code ConnectivityMonitor} drives the parts: {@code PathProber} pings suspect links, {@code Router} moves traffic
 * to another link or a relay, {@code Reporter} sends this node's measurements, and {@code PeerReports} stores those of
 * the peers.
 */
@NullMarked
package carousel.knet.internal.connectivity;

import org.jspecify.annotations.NullMarked;
