package carousel.itest.verify.maglev;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import carousel.service.maglev.internal.common.ip.NumericAddress;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Checks the output packets for given input packets. */
final class PacketCase implements VectorCase {
    private static final int IDENTIFICATION = 4;
    private static final int FLAGS = 6;
    private static final int DONT_FRAGMENT = 0x40;
    private static final int CHECKSUM = 10;

    private final DataPlane plane;

    PacketCase(JsonNode config, DataPlane plane) throws IOException {
        this.plane = plane;
        List<VirtualAddress> addresses = new ArrayList<>();
        for (JsonNode vip : config.path("vips")) {
            addresses.add(VectorState.service(
                    NumericAddress.parse(vip.path("address").asText()),
                    vip.path("protocol").asInt(),
                    vip.path("port").asInt(),
                    FlowKey.FIVE_TUPLE));
        }
        Encapsulation encapsulation =
                Encapsulation.valueOf(config.path("encapsulation").asText().toUpperCase(Locale.ROOT));
        List<JsonNode> sorted = new ArrayList<>();
        config.path("backends").forEach(sorted::add);
        sorted.sort(Comparator.comparing(backend -> backend.path("name").asText()));
        List<Backend> backends = sorted.stream()
                .map(backend -> new Backend(
                        backend.path("name").asText(),
                        NumericAddress.parse(backend.path("address").asText()),
                        encapsulation,
                        Backend.State.UP))
                .toList();
        int[] weights = sorted.stream()
                .mapToInt(backend -> backend.path("weight").asInt())
                .toArray();
        plane.install(VectorState.of(
                config.path("key").asText(),
                config.path("tunnel").asText(),
                addresses,
                backends,
                MaglevTable.fill(
                        backends.stream().map(Backend::name).toList(),
                        weights,
                        config.path("size").asInt())));
    }

    @Override
    public @Nullable String verify(JsonNode one) {
        Verdict verdict = plane.trace(
                ByteBuffer.wrap(HexFormat.of().parseHex(one.path("in").asText())));
        String expected = one.path("outcome").asText();
        if (verdict instanceof Verdict.Dropped dropped) {
            String outcome = "drop:" + dropped.reason().text();
            return outcome.equals(expected) ? null : "the outcome is " + outcome + ", expected " + expected;
        }
        if (!(verdict instanceof Verdict.Forwarded forwarded) || !expected.equals("forward")) {
            return "the outcome is " + verdict + ", expected " + expected;
        }
        if (!forwarded.backend().equals(one.path("backend").asText())) {
            return "the packet is forwarded to " + forwarded.backend() + ", expected "
                    + one.path("backend").asText();
        }
        byte[] out = new byte[forwarded.packet().remaining()];
        forwarded.packet().get(out);
        String sent = comparable(out);
        String wanted = comparable(HexFormat.of().parseHex(one.path("out").asText()));
        return sent.equals(wanted) ? null : "the packet is " + sent + ", expected " + wanted;
    }

    /** Masks the counter-dependent fields: the identification of a fragmentable outer IPv4 header, and its checksum. */
    private static String comparable(byte[] packet) {
        if (packet.length > CHECKSUM + 1 && packet[0] >> 4 == 4 && (packet[FLAGS] & DONT_FRAGMENT) == 0) {
            for (int at : new int[] {IDENTIFICATION, IDENTIFICATION + 1, CHECKSUM, CHECKSUM + 1}) {
                packet[at] = 0;
            }
        }
        return HexFormat.of().formatHex(packet);
    }
}
