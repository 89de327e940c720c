package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.BackendId;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the XDP program and the user-space plane use each other's flows, affinities and path MTUs. */
class SharedFlowsTest {
    private static final String CLIENT = "10.9.1.5";
    private static final String FIRST = "10.77.0.11";
    private static final String SECOND = "10.77.0.12";
    private static final int FLOWS = 40;

    private final States states = States.usual()
            .backend("all", FIRST, Encapsulation.GRE, State.UP)
            .backend("all", SECOND, Encapsulation.GRE, State.UP)
            .slots("all", 251, FIRST);
    private final MemoryPlane user = new MemoryPlane(System::nanoTime);
    private Kernel kernel;

    @BeforeEach
    void load() throws IOException {
        kernel = Kernel.with(states.build());
        user.install(states.build());
    }

    private void install() throws IOException {
        ForwardingState state = states.build();
        user.install(state);
        kernel.install(state);
    }

    private void drainFirst() throws IOException {
        states.backend("all", FIRST, Encapsulation.GRE, State.DRAINING).slots("all", 251, SECOND);
        install();
    }

    private int inUserSpace(ByteBuffer packet) {
        return user.accept(packet).packets().get(0).get(19);
    }

    private static ByteBuffer flow(boolean isV6, int port) {
        return isV6
                ? Packets.tcp("2001:db8:1:2:3:4:5:6", port, States.WEB6, 443, Packets.ACK)
                : Packets.tcp(CLIENT, port, States.WEB, 80, Packets.ACK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachPlaneKnowsTheFlowsOfTheOther(boolean isV6) throws IOException {
        user.share(kernel.state.sharedFlows());
        for (int port = 0; port < FLOWS; port += 2) {
            kernel.backend(flow(isV6, port));
            inUserSpace(flow(isV6, port + 1));
        }
        drainFirst();
        for (int port = 0; port < FLOWS; port++) {
            assertEquals(11, port % 2 == 0 ? inUserSpace(flow(isV6, port)) : kernel.backend(flow(isV6, port)));
        }
        assertEquals(12, inUserSpace(flow(isV6, FLOWS)), "a new flow");
    }

    @Test
    void flowsMoveWhenTheProgramComesAndGoes() throws IOException {
        for (int port = 0; port < FLOWS; port++) {
            inUserSpace(flow(false, port));
        }
        user.share(kernel.state.sharedFlows());
        kernel.backend(flow(false, FLOWS));
        drainFirst();
        for (int round = 0; round < 2; round++) {
            user.release(kernel.state.sharedFlows());
            kernel = Kernel.with(states.build()); // with empty tables
            assertEquals(FLOWS + 1, user.flows().get("all." + FIRST));
            assertEquals(11, inUserSpace(flow(false, FLOWS)));
            user.share(kernel.state.sharedFlows());
            for (int port = 0; port <= FLOWS; port++) {
                assertEquals(11, kernel.backend(flow(false, port)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20_000})
    void establishedFlowsOfACrowdedTableSurviveADetach(int floodPackets) throws IOException {
        user.share(kernel.state.sharedFlows());
        int flows = states.connections / 2;
        for (int port = 0; port < flows; port++) {
            kernel.backend(flow(false, port));
        }
        for (int port = 0; port < floodPackets; port++) {
            kernel.backend(syn("10.9.2.5", port));
        }
        drainFirst();
        List<Integer> remembered = new ArrayList<>();
        for (int port = 0; port < flows; port++) {
            if (kernel.backend(flow(false, port)) == 11) {
                remembered.add(port);
            }
        }
        assertTrue(remembered.size() > 0.9 * flows, "XDP remembers only " + remembered.size() + " flows");

        user.release(kernel.state.sharedFlows());
        assertEquals(0, movedInUserSpace(remembered), "of " + remembered.size());
        states.connections *= 2;
        user.install(states.build());
        assertEquals(0, movedInUserSpace(remembered), "after the table has grown");
    }

    private long movedInUserSpace(List<Integer> ports) {
        return ports.stream()
                .filter(port -> inUserSpace(flow(false, port)) != 11)
                .count();
    }

    @ParameterizedTest
    @EnumSource(FlowKey.class)
    void newConnectionDoesNotMoveOthersOfItsClient(FlowKey key) throws IOException {
        states.address("web", States.WEB, 6, 0, "all", key);
        install();
        ByteBuffer another = Packets.tcp(CLIENT, 1, States.WEB, 81, Packets.SYN);
        kernel.backend(flow(false, 1));
        inUserSpace(flow(false, 1));
        drainFirst();
        assertEquals(12, kernel.backend(another));
        assertEquals(12, inUserSpace(another));
        assertEquals(11, kernel.backend(flow(false, 1)));
        assertEquals(11, inUserSpace(flow(false, 1)));
    }

    private static ByteBuffer syn(String client, int port) {
        return Packets.tcp(client, port, States.WEB, 80, Packets.SYN);
    }

    @Test
    void affinityHoldsAcrossPlanes() throws IOException {
        states.address(new VirtualAddress(
                "web",
                Packets.address(States.WEB),
                6,
                80,
                "all",
                FlowKey.FIVE_TUPLE,
                true,
                true,
                Echo.FORWARD,
                new Affinity(600, 24),
                false));
        install();
        inUserSpace(syn("10.9.1.5", 1));
        user.share(kernel.state.sharedFlows());
        kernel.backend(syn("10.9.2.5", 1));
        states.slots("all", 251, SECOND);
        install();
        assertEquals(11, kernel.backend(syn("10.9.1.6", 2)));
        assertEquals(11, inUserSpace(syn("10.9.2.6", 2)));
        assertEquals(12, kernel.backend(syn("10.9.3.5", 1)), "another prefix");
        user.release(kernel.state.sharedFlows());
        assertEquals(11, inUserSpace(syn("10.9.2.7", 3)));
        kernel.expireAffinities();
        assertEquals(12, kernel.backend(syn("10.9.1.7", 3)));
    }

    private static ByteBuffer datagram(int bytes) {
        return Packets.sealed(Packets.udp(CLIENT, 9, States.WEB, 53, bytes - 28).putShort(6, (short) 0x4000));
    }

    private void assertLongestPacket(int bytes) throws IOException {
        for (int packet = 0; packet < 2; packet++) { // the second belongs to a known flow
            assertEquals(TestRun.TX, kernel.run(datagram(bytes)).action());
            assertEquals(TestRun.PASS, kernel.run(datagram(bytes + 1)).action());
        }
        assertNull(user.accept(datagram(bytes)).dropped());
        assertEquals(DropReason.PTB_SENT, user.accept(datagram(bytes + 1)).dropped());
    }

    @Test
    void programHonoursConfiguredMtu() throws IOException {
        states.mtuBytes = 1400;
        install();
        assertLongestPacket(1376);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pathMtuIsLearnedForBothPlanes(boolean isSharedFirst) throws IOException {
        if (isSharedFirst) {
            user.share(kernel.state.sharedFlows());
        }
        ByteBuffer sent = user.accept(datagram(1400)).packets().get(0);
        ByteBuffer tooBig = ByteBuffer.allocate(36).putInt(0x0304_0000).putInt(1300);
        user.accept(Packets.ip("10.77.0.254", "10.99.0.1", 1, tooBig.put(8, sent, 0, 28)));
        if (!isSharedFirst) {
            user.share(kernel.state.sharedFlows());
        }
        install();
        assertLongestPacket(1276);

        MemoryPlane restarted = new MemoryPlane(System::nanoTime);
        restarted.install(states.build());
        restarted.share(kernel.state.sharedFlows());
        assertEquals(DropReason.PTB_SENT, restarted.accept(datagram(1277)).dropped());

        BackendId backend = new BackendId("all", FIRST, Packets.address(FIRST), Encapsulation.GRE);
        kernel.state.sharedFlows().setPathMtu(backend, 1300, 0);
        kernel.state.expirePathMtus();
        assertEquals(TestRun.TX, kernel.run(datagram(1476)).action());
    }
}
