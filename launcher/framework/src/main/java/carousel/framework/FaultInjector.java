package carousel.framework;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;

/** Subjects one run of a test node to its cluster's {@link NetworkFaults}, and to a simulated crash. Thread-safe. */
public final class FaultInjector {
    private final LoopbackNetwork network;
    private final NetworkFaults faults;
    private volatile boolean isDisconnected;

    public FaultInjector(LoopbackNetwork network, NetworkFaults faults) {
        this.network = network;
        this.faults = faults;
    }

    /** Wraps the transports of a node's framework. Must be called before any bundle starts. */
    public void install(BundleContext system) {
        HiddenServices.hide(system, real -> new FaultInjectingTransport(real, network, this));
    }

    /** Drops all further traffic to and from the node, as after a crash. A restarted node needs a new instance. */
    public void disconnect() {
        isDisconnected = true;
    }

    /** Returns whether traffic that bypasses the transports must be dropped between two sockets. */
    public boolean isCut(InetSocketAddress local, InetSocketAddress remote) {
        return isCut(network.place(local), network.place(remote));
    }

    /** Returns whether to drop a packet. An address outside the cluster (null) is cut only after a crash. */
    boolean isCut(LoopbackNetwork.@Nullable Place local, LoopbackNetwork.@Nullable Place remote) {
        return isDisconnected || (local != null && remote != null && faults.isCut(local, remote));
    }
}
