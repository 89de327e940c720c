package carousel.itest.verify.maglev;

import carousel.api.maglev.Backend;
import carousel.api.maglev.ForwardingSettings;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.HashKey;
import carousel.api.maglev.LookupTable;
import carousel.api.maglev.Pool;
import carousel.api.maglev.VirtualAddress;
import carousel.api.maglev.VirtualAddress.Echo;
import carousel.api.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.packet.ip.NumericAddress;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/** Builds forwarding states with one pool for test vectors. */
final class VectorState {
    static final String POOL = "pool";

    private static final int GUE_PORT = 6080;
    private static final int MTU = 1500;
    private static final int CONNECTIONS = 1024;

    private VectorState() {}

    static ForwardingState of(
            String key, String tunnel, List<VirtualAddress> addresses, List<Backend> backends, LookupTable table) {
        ForwardingSettings settings = new ForwardingSettings(
                HashKey.parse(key),
                (Inet4Address) NumericAddress.parse(tunnel),
                (Inet6Address) NumericAddress.parse("2001:db8:99::1"),
                GUE_PORT,
                MTU,
                Integer.MAX_VALUE,
                CONNECTIONS,
                "vectors",
                List.of(),
                false);
        return new ForwardingState(
                1,
                settings,
                addresses,
                Map.of(POOL, new Pool(POOL, backends, table)),
                new Pool("balancers", List.of(), LookupTable.EMPTY));
    }

    /** Flows are not remembered, so that each case stands alone. */
    static VirtualAddress service(InetAddress address, int protocol, int port, FlowKey key) {
        return new VirtualAddress(protocol + "-" + port, address, protocol, port, POOL, key, false, true, Echo.FORWARD);
    }
}
