package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks flow hashes against test vectors and an independent SipHash implementation. */
class FlowKeysTest {
    @ParameterizedTest
    @CsvSource({
        "FIVE_TUPLE, 10.9.1.5, 51000, 192.0.2.10, 80, 6, 04e6586fe4e287cd",
        "FIVE_TUPLE, 10.9.1.5, 51001, 192.0.2.10, 80, 6, 70d462f020f2e3ae",
        "FIVE_TUPLE, 203.0.113.7, 40000, 192.0.2.10, 53, 17, 094eaf373d497e17",
        "FIVE_TUPLE, 255.255.255.255, 65535, 0.0.0.0, 0, 17, e7ad209b7abb43a6",
        "FIVE_TUPLE, 2001:db8::5, 51000, 2001:db8:f::10, 443, 6, 6e8dcd95815345f9",
        "FIVE_TUPLE, 2001:db8::5, 51000, 2001:db8:f::10, 443, 17, dfff0c4fbd4492fb",
        "THREE_TUPLE, 10.9.1.5, 51000, 192.0.2.10, 80, 6, f84099978912ca87",
        "THREE_TUPLE, 2001:db8::5, 51000, 2001:db8:f::10, 443, 17, dd632a96b529fe4d",
        "SOURCE, 10.9.1.5, 51000, 192.0.2.10, 80, 6, 9ff5f7e0c0640eba",
        "SOURCE_PORT, 10.9.1.5, 51000, 192.0.2.10, 80, 6, 9a5501666478ff3a",
        "SOURCE, 2001:db8::5, 51000, 2001:db8:f::10, 443, 17, 2d3996d1f745327b",
        "SOURCE_PORT, 2001:db8::5, 51000, 2001:db8:f::10, 443, 17, 1e75d8fca0464f03"
    })
    void hashesFieldsOfFlowKey(FlowKey key, String from, int fromPort, String to, int port, int protocol, String hash)
            throws IOException {
        States states = new States()
                .address("service", to, protocol, port, "all", key)
                .backend("all", "10.77.0.11", Encapsulation.GRE, State.UP)
                .slots("all", 13, "10.77.0.11");
        ByteBuffer packet = protocol == 6
                ? Packets.tcp(from, fromPort, to, port, Packets.SYN)
                : Packets.udp(from, fromPort, to, port, 0);
        Kernel kernel = Kernel.with(states.build());
        assertEquals(hash, hash(kernel, packet));
        kernel.run(packet);
        assertEquals(hash, hash(kernel, packet), "when the flow is known");
    }

    private static String hash(Kernel kernel, ByteBuffer packet) throws IOException {
        Verdict verdict = Tracer.trace(kernel.state, packet);
        return String.format(
                "%016x", assertInstanceOf(Verdict.Forwarded.class, verdict).flowHash());
    }
}
