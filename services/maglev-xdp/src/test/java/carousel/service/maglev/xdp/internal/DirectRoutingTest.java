package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the packets of direct routing and local backends. */
class DirectRoutingTest {
    private static final int EXPEDITED_WITH_ECN = 0xba;
    private static final int MARKED = 0xbe;

    private final States states = States.usual()
            .backend("all", "10.77.0.11", Encapsulation.DIRECT, State.UP)
            .slots("all", 13, "10.77.0.11")
            .address("web6", States.WEB6, 6, 443, "six", FlowKey.FIVE_TUPLE)
            .backend("six", "2001:db8:77::11", Encapsulation.DIRECT, State.UP)
            .slots("six", 13, "2001:db8:77::11");
    private Kernel kernel;

    @BeforeEach
    void load() throws IOException {
        kernel = Kernel.with(states.build());
    }

    private static ByteBuffer packet(boolean isV6, int trafficClass, int hopLimit) {
        if (isV6) {
            return Packets.tcp("2001:db8::5", 9, States.WEB6, 443, Packets.ACK)
                    .putShort(0, (short) (0x6000 | (trafficClass << 4)))
                    .put(7, (byte) hopLimit);
        }
        return Packets.sealed(Packets.tcp("10.9.1.5", 9, States.WEB, 80, Packets.ACK)
                .put(1, (byte) trafficClass)
                .put(8, (byte) hopLimit));
    }

    private void assertResult(int action, ByteBuffer expected, ByteBuffer packet) throws IOException {
        TestRun.Result result = kernel.run(packet);
        assertEquals(action, result.action());
        assertEquals(expected, Tracer.packet(result.frame()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changesOnlyMarkAndHopLimit(boolean isV6) throws IOException {
        for (int hopLimit = 2; hopLimit < 256; hopLimit++) {
            assertResult(TestRun.TX, packet(isV6, MARKED, hopLimit - 1), packet(isV6, EXPEDITED_WITH_ECN, hopLimit));
        }
        MemoryPlane user = new MemoryPlane(() -> 0);
        user.install(states.build());
        assertEquals(
                packet(isV6, MARKED, 63),
                user.accept(packet(isV6, EXPEDITED_WITH_ECN, 63)).packets().get(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesMarkedAndExpiringPacketsToTheKernel(boolean isV6) throws IOException {
        for (int round = 0; round < 2; round++) { // the flow is known in the second
            assertResult(TestRun.PASS, packet(isV6, MARKED, 64), packet(isV6, MARKED, 64));
            assertResult(TestRun.PASS, packet(isV6, 0, 1), packet(isV6, 0, 1));
            kernel.run(packet(isV6, 0, 64));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void marksPacketsForLocalBackend(boolean isV6) throws IOException {
        kernel.state.setLocalBackends(address -> true);
        for (int round = 0; round < 2; round++) {
            assertResult(TestRun.PASS, packet(isV6, MARKED, 64), packet(isV6, EXPEDITED_WITH_ECN, 64));
        }
    }

    @Test
    void passesPacketsOfPoolsWithNat() throws IOException {
        kernel.install(states.address("web", States.WEB, 6, 80, "translated", FlowKey.FIVE_TUPLE)
                .backend("translated", "10.77.0.12", Encapsulation.NAT, State.UP)
                .slots("translated", 13, "10.77.0.12")
                .build());
        assertResult(TestRun.PASS, packet(false, 0, 64), packet(false, 0, 64));
    }

    @Test
    void passesOtherPortsOnlyIfTheyBelongToTheHost() throws IOException {
        assertEquals(
                TestRun.DROP,
                kernel.run(Packets.udp("10.9.1.5", 1000, States.WEB, 123, 10)).action());
        kernel.install(states.address(new VirtualAddress(
                        "web",
                        Packets.address(States.WEB),
                        6,
                        80,
                        "all",
                        FlowKey.FIVE_TUPLE,
                        true,
                        true,
                        VirtualAddress.Echo.FORWARD,
                        null,
                        true))
                .build());
        assertEquals(
                TestRun.PASS,
                kernel.run(Packets.udp("10.9.1.5", 1000, States.WEB, 123, 10)).action());
    }
}
