package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.Verdict;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which packets are dropped or passed on, and which service gets the others. */
class DecisionsTest {
    private static final String CLIENT = "10.9.1.5";
    private static final String BACKEND = "10.77.0.11";

    private final States states =
            States.usual().backend("all", BACKEND, Encapsulation.GRE, State.UP).slots("all", 13, BACKEND);
    private Kernel kernel;

    @BeforeEach
    void load() throws IOException {
        kernel = Kernel.with(states.build());
    }

    private void ends(Outcome outcome, ByteBuffer packet) throws IOException {
        long before = kernel.outcome(outcome);
        int action = outcome.reason() == null ? TestRun.PASS : TestRun.DROP;
        assertEquals(action, kernel.run(packet).action(), outcome::name);
        assertEquals(before + 1, kernel.outcome(outcome), () -> outcome + " is counted");
        Verdict verdict = Tracer.trace(kernel.state, packet);
        assertEquals(outcome.reason() == null ? new Verdict.Passed() : new Verdict.Dropped(outcome.reason()), verdict);
        assertEquals(before + 1, kernel.outcome(outcome), "tracing does not count");
    }

    private static ByteBuffer udp() {
        return Packets.udp(CLIENT, 9, States.WEB, 53, 10);
    }

    @Test
    void dropsMalformedPackets() throws IOException {
        ends(Outcome.DROP_BAD_VERSION, udp().put(0, (byte) 0x55));
        ends(Outcome.DROP_BAD_IHL, udp().put(0, (byte) 0x44));
        ends(Outcome.DROP_BAD_LENGTH, udp().putShort(2, (short) 19));
        ends(Outcome.DROP_TRUNCATED, udp().putShort(2, (short) 39));
        ends(Outcome.DROP_IP_CHECKSUM, udp().put(8, (byte) 63));
        ends(Outcome.DROP_L4_TRUNCATED, Packets.ip(CLIENT, States.WEB, 6, ByteBuffer.allocate(13)));
        ends(Outcome.DROP_L4_TRUNCATED, Packets.ip("2001:db8::5", States.WEB6, 17, ByteBuffer.allocate(3)));
        ends(
                Outcome.DROP_TRUNCATED,
                Packets.tcp("2001:db8::5", 9, States.WEB6, 443, 2).putShort(4, (short) 21));
    }

    @Test
    void doesNotReadPortsInPadding() throws IOException {
        ByteBuffer padded = ByteBuffer.allocate(40).put(Packets.ip(CLIENT, States.WEB, 17, ByteBuffer.allocate(0)));
        ends(Outcome.DROP_L4_TRUNCATED, padded.clear());
    }

    @Test
    void passesUnusualPacketsToNextPlane() throws IOException {
        ends(Outcome.UP_FRAGMENT, Packets.sealed(udp().putShort(6, (short) 0x2000)));
        ends(Outcome.UP_FRAGMENT, Packets.sealed(udp().putShort(6, (short) 5)));
        ends(Outcome.UP_FRAGMENT, Packets.ip("2001:db8::5", States.WEB6, 44, ByteBuffer.allocate(20)));
        ends(Outcome.UP_ICMP, Packets.ip(CLIENT, States.WEB, 1, ByteBuffer.allocate(20)));
        ends(Outcome.UP_ICMP, Packets.ip("2001:db8::5", States.WEB6, 58, ByteBuffer.allocate(20)));
        ends(Outcome.UP_EXTENSION, udp().put(0, (byte) 0x46));
        ends(Outcome.UP_EXTENSION, Packets.ip("2001:db8::5", States.WEB6, 60, ByteBuffer.allocate(20)));
    }

    @Test
    void passesOversizedPacketsToNextPlane() throws IOException {
        int maxPayloadBytes = 1500 - 24 - 28;
        assertEquals(
                TestRun.TX,
                kernel.run(Packets.udp(CLIENT, 9, States.WEB, 53, maxPayloadBytes))
                        .action());
        assertEquals(
                TestRun.PASS,
                kernel.run(Packets.udp(CLIENT, 9, States.WEB, 53, maxPayloadBytes + 1))
                        .action());
    }

    @Test
    void passesTracedClientToNextPlane() throws IOException {
        ByteBuffer six = Packets.tcp("2001:db8::5", 9, States.WEB6, 443, Packets.SYN);
        states.tracer = new InetSocketAddress(Packets.address(CLIENT), 7010);
        kernel.install(states.build());
        assertEquals(TestRun.PASS, kernel.run(udp()).action());
        assertEquals(
                TestRun.TX,
                kernel.run(Packets.udp("10.9.1.6", 9, States.WEB, 53, 10)).action());
        assertEquals(TestRun.TX, kernel.run(six).action());
        states.tracer = new InetSocketAddress(Packets.address("2001:db8::5"), 7010);
        kernel.install(states.build());
        assertEquals(TestRun.PASS, kernel.run(six).action());
        assertEquals(TestRun.TX, kernel.run(udp()).action());
    }

    @Test
    void ignoresPacketsForOtherAddresses() throws IOException {
        for (ByteBuffer packet : new ByteBuffer[] {
            Packets.udp(CLIENT, 9, "192.0.2.11", 53, 10),
            Packets.udp(CLIENT, 9, "192.0.2.11", 53, 10).put(8, (byte) 63),
            Packets.tcp("2001:db8::5", 9, "2001:db8:f::11", 443, Packets.SYN),
            Packets.ip(CLIENT, "192.0.2.11", 1, ByteBuffer.allocate(8))
        }) {
            TestRun.Result result = kernel.run(packet);
            assertEquals(TestRun.PASS, result.action());
            assertEquals(ByteBuffer.wrap(Tracer.frame(packet)), result.frame());
        }
        for (Outcome outcome : Outcome.values()) {
            assertEquals(0, kernel.outcome(outcome), outcome::name);
        }
    }

    @Test
    void prefersMostSpecificService() throws IOException {
        ends(Outcome.DROP_NO_VIP, Packets.udp(CLIENT, 9, States.WEB, 54, 10));
        states.address("any-port", States.WEB, 17, 0, "ports", FlowKey.FIVE_TUPLE)
                .backend("ports", "10.77.0.12", Encapsulation.GRE, State.UP)
                .slots("ports", 13, "10.77.0.12")
                .address("any-protocol", States.WEB, 0, 0, "protocols", FlowKey.FIVE_TUPLE)
                .backend("protocols", "10.77.0.13", Encapsulation.GRE, State.UP)
                .slots("protocols", 13, "10.77.0.13");
        kernel.install(states.build());
        assertEquals(11, kernel.backend(udp()));
        assertEquals(12, kernel.backend(Packets.udp(CLIENT, 9, States.WEB, 54, 10)));
        assertEquals(13, kernel.backend(Packets.tcp(CLIENT, 9, States.WEB, 54, Packets.SYN)));
        assertEquals(13, kernel.backend(Packets.ip(CLIENT, States.WEB, 50, ByteBuffer.allocate(8))), "without ports");
    }

    @Test
    void findsEachOfManyServices() throws IOException {
        States many = new States()
                .backend("all", BACKEND, Encapsulation.GRE, State.UP)
                .slots("all", 13, BACKEND);
        for (int i = 0; i < 2000; i++) {
            many.address("a" + i, "198.51." + i / 250 + "." + i % 250, 6, 80, "all", FlowKey.FIVE_TUPLE);
        }
        kernel.install(many.build());
        for (int i = 0; i < 2000; i++) {
            ByteBuffer packet = Packets.tcp(CLIENT, 9, "198.51." + i / 250 + "." + i % 250, 80, Packets.SYN);
            Verdict.Forwarded route = assertInstanceOf(Verdict.Forwarded.class, Tracer.trace(kernel.state, packet));
            assertEquals("a" + i, route.address());
        }
    }

    @Test
    void dropsPacketsWithoutServiceOrBackend() throws IOException {
        kernel.install(States.usual().build());
        assertEquals(TestRun.DROP, kernel.run(udp()).action());
        assertEquals(new Verdict.Dropped(DropReason.NO_BACKEND), Tracer.trace(kernel.state, udp()));
        assertEquals(1, Counters.of(kernel.state).get("vip.dns.drop.no_backend"));
        kernel.install(States.usual().lastResort("all", "elsewhere").build());
        ends(Outcome.UP_NO_ROUTE, udp());
    }
}
