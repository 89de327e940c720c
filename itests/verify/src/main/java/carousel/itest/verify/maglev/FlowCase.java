package carousel.itest.verify.maglev;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.LookupTable;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.packet.SyntheticPacket;
import carousel.service.maglev.internal.common.ip.NumericAddress;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks flow hashes and their slots, using two backends of which one owns only the expected slot. */
final class FlowCase implements VectorCase {
    private static final String HIT = "b-slot";

    private final String key;
    private final Supplier<DataPlane> planes;

    FlowCase(String key, Supplier<DataPlane> planes) {
        this.key = key;
        this.planes = planes;
    }

    @Override
    public @Nullable String verify(JsonNode one) throws IOException {
        String hash3 = hash(trace(one, FlowKey.THREE_TUPLE, new int[1]));
        if (!hash3.equals(one.path("hash3").asText())) {
            return "the hash of addresses and protocol is " + hash3 + ", expected "
                    + one.path("hash3").asText();
        }
        for (Map.Entry<String, JsonNode> slot : one.path("slots5").properties()) {
            int[] slots = new int[Integer.parseInt(slot.getKey())];
            slots[slot.getValue().asInt()] = 1;
            Verdict verdict = trace(one, FlowKey.FIVE_TUPLE, slots);
            if (!hash(verdict).equals(one.path("hash5").asText())) {
                return "the hash is " + hash(verdict) + ", expected "
                        + one.path("hash5").asText();
            }
            if (!(verdict instanceof Verdict.Forwarded forwarded)
                    || !forwarded.backend().equals(HIT)) {
                return "it does not belong to slot " + slot.getValue() + " of " + slot.getKey();
            }
        }
        return null;
    }

    private static String hash(Verdict verdict) {
        return verdict instanceof Verdict.Forwarded forwarded
                ? "%016x".formatted(forwarded.flowHash())
                : verdict.toString();
    }

    private Verdict trace(JsonNode one, FlowKey flowKey, int[] slots) throws IOException {
        InetAddress destination = NumericAddress.parse(one.path("dst").asText());
        int protocol = one.path("protocol").asInt();
        int port = one.path("dport").asInt();
        DataPlane plane = planes.get();
        plane.install(VectorState.of(
                key,
                "10.99.0.1",
                List.of(VectorState.service(destination, protocol, port, flowKey)),
                List.of(backend("a-others", "10.77.0.11"), backend(HIT, "10.77.0.12")),
                new LookupTable(slots)));
        return plane.trace(SyntheticPacket.of(
                NumericAddress.parse(one.path("src").asText()),
                one.path("sport").asInt(),
                destination,
                port,
                protocol));
    }

    private static Backend backend(String name, String address) {
        return new Backend(name, NumericAddress.parse(address), Encapsulation.GRE, Backend.State.UP);
    }
}
