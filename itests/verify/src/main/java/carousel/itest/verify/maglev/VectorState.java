package carousel.itest.verify.maglev;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.LookupTable;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.common.ip.NumericAddress;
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
                false,
                null);
        return new ForwardingState(
                1,
                settings,
                addresses,
                Map.of(POOL, new Pool(POOL, backends, table)),
                new Pool("balancers", List.of(), LookupTable.EMPTY));
    }

    /** Flows are not remembered, so that each case stands alone. */
    static VirtualAddress service(InetAddress address, int protocol, int port, FlowKey key) {
        return new VirtualAddress(
                protocol + "-" + port, address, protocol, port, POOL, key, false, true, Echo.FORWARD, null, false);
    }
}
