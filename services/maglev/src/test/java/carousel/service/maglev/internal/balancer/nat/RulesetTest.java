package carousel.service.maglev.internal.balancer.nat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.balancer.packet.States;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RulesetTest {
    /** Returns pools of ten backends, each with one address. */
    static ForwardingState pools(int count) {
        List<VirtualAddress> addresses = new ArrayList<>();
        Map<String, Pool> pools = new HashMap<>();
        for (int i = 0; i < count; i++) {
            addresses.add(new VirtualAddress(
                    "p" + i,
                    Packets.address("198.18." + i / 250 + "." + (i % 250 + 1)),
                    6,
                    80,
                    "p" + i,
                    VirtualAddress.FlowKey.FIVE_TUPLE,
                    true,
                    true,
                    VirtualAddress.Echo.FORWARD,
                    null,
                    false));
            pools.put("p" + i, pool("p" + i, Backend.State.UP));
        }
        ForwardingState empty = new States().build();
        return new ForwardingState(1, empty.settings(), addresses, pools, empty.balancers());
    }

    private static Pool pool(String name, Backend.State ofFirst) {
        List<Backend> backends = new ArrayList<>();
        int[] weights = new int[10];
        for (int i = 0; i < weights.length; i++) {
            Backend.State state = i == 0 ? ofFirst : Backend.State.UP;
            backends.add(
                    new Backend("b" + i, Packets.address("10.77.2.1" + i), Backend.Encapsulation.NAT, state, 8080));
            weights[i] = state == Backend.State.UP ? 1 : 0;
        }
        List<String> names = backends.stream().map(Backend::name).toList();
        return new Pool(name, backends, MaglevTable.fill(names, weights, MaglevTable.natSize(weights.length)));
    }

    /** Changes one backend of the first pool. */
    static ForwardingState changed(ForwardingState state, Backend.State next) {
        Map<String, Pool> pools = new HashMap<>(state.pools());
        pools.put("p0", pool("p0", next));
        return new ForwardingState(2, state.settings(), state.addresses(), pools, state.balancers());
    }

    private static Ruleset rules(ForwardingState state) {
        return new Ruleset(state, pool -> true, 32_767);
    }

    private static String update(ForwardingState state, Backend.State next) throws IOException {
        StringBuilder script = new StringBuilder();
        rules(changed(state, next)).writeUpdate(rules(state), script);
        return script.toString();
    }

    @Test
    void changeOfOnePoolDoesNotDependOnTheOthers() throws IOException {
        for (Backend.State next : List.of(Backend.State.DRAINING, Backend.State.DOWN)) {
            String alone = update(pools(1), next);
            assertTrue(alone.contains(" mod 1021 "));
            assertEquals(alone, update(pools(100), next));
        }
    }

    @Test
    void onlyAFailureNeedsAScanOfTheConnections() {
        ForwardingState state = pools(2);
        Destinations before = rules(state).destinations();
        assertTrue(rules(changed(state, Backend.State.DRAINING)).destinations().keepsConnectionsOf(before));
        assertFalse(rules(changed(state, Backend.State.DOWN)).destinations().keepsConnectionsOf(before));
    }
}
