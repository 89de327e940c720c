package carousel.totem.internal.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.knet.PeerKind;
import carousel.api.totem.RingState;
import carousel.api.totem.Votes.Rule;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingTransitions;
import carousel.totem.internal.failover.LeaseNode;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on its own each rule of totem-protocol 25 that delays the commit of a ring. */
class GateRulesTest implements CommitGate.Retry {
    private static final NodeSet WITHOUT_THREE = LeaseNode.nodes(1, 2);

    private final LeaseNode node = LeaseNode.inRing(3);
    private final List<String> retries = new ArrayList<>();
    private RingState state = RingState.GATHER;
    private final RingTransitions states = (RingTransitions) Proxy.newProxyInstance(
            RingTransitions.class.getClassLoader(),
            new Class<?>[] {RingTransitions.class},
            (self, method, arguments) -> arguments[0] == state);
    private final CommitGate gate = new CommitGate(node.context, states, node.keeper, this);

    @Override
    public void proposal() {
        retries.add("proposal");
    }

    @Override
    public void commitToken(ByteBuffer token) {
        retries.add("token " + token.get(0));
    }

    @Test
    void O4_commitWaitsForAPromiseAndIsThenRetried() {
        node.answer(3);
        assertFalse(gate.admits(WITHOUT_THREE));
        gate.keep(ByteBuffer.wrap(new byte[] {0, 7}), 1, 1);

        node.loop.advanceMillis(4583);
        assertFalse(gate.admits(WITHOUT_THREE));
        node.loop.advanceMillis(1);

        assertEquals(List.of("token 7"), retries);
        assertTrue(gate.admits(WITHOUT_THREE));
    }

    @Test
    void O4_commitOfAnAbandonedRoundIsNotRetried() {
        node.answer(3);
        assertFalse(gate.admits(WITHOUT_THREE));
        gate.reset();
        gate.retrySoon();
        node.loop.advanceMillis(5000);

        node.answer(3);
        assertFalse(gate.admits(WITHOUT_THREE));
        state = RingState.COMMIT;
        node.loop.advanceMillis(5000);

        assertEquals(List.of(), retries);
    }

    @Test
    void O6_releaseEndsTheWait() {
        node.answer(3);
        assertFalse(gate.admits(WITHOUT_THREE));

        node.keeper.released(3, 10);
        gate.retrySoon();
        node.loop.advanceMillis(1);

        assertEquals(List.of("proposal"), retries);
        assertTrue(gate.admits(WITHOUT_THREE));
    }

    /** Installs a ring without the lease, whose token has just visited. */
    private void addDaemon(Rule rule) {
        node.setVotes(rule, 1);
        node.kinds.put(3, PeerKind.COROSYNC);
        node.install(14, 1, 2, 3);
        gate.visited(node.loop.nanoTime());
    }

    @Test
    void O9_exclusionWithoutALeaseWaitsForCorosyncsTimeouts() {
        addDaemon(Rule.MAJORITY);
        assertTrue(gate.admits(WITHOUT_THREE));

        gate.memberExcluded();

        assertTrue(gate.admits(LeaseNode.nodes(1, 2, 3)));
        node.loop.sleepMillis(3650 + 4380 - 1);
        assertFalse(gate.admits(WITHOUT_THREE));
        node.loop.sleepMillis(1);
        assertTrue(gate.admits(WITHOUT_THREE));
    }

    @ParameterizedTest
    @CsvSource({"MAJORITY, true", "TIE_BREAKER, false", "DEVICE, false", "TWO_NODE, true"})
    void O9_ringWithoutAMajorityWaitsOnlyIfItCanBeQuorate(Rule rule, boolean isAdmitted) {
        addDaemon(rule);

        gate.memberExcluded();

        assertEquals(isAdmitted, gate.admits(LeaseNode.nodes(1)));
    }

    @Test
    void O9_leaseOrReleaseReplacesTheWait() {
        gate.visited(node.loop.nanoTime());
        gate.memberExcluded();
        assertTrue(gate.admits(WITHOUT_THREE));

        addDaemon(Rule.MAJORITY);
        node.keeper.released(3, 14);
        assertTrue(gate.admits(WITHOUT_THREE));
    }
}
