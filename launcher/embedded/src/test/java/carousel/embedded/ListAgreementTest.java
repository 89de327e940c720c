package carousel.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Three nodes in a simulated group. */
class ListAgreementTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final MemberList THREE =
            MemberList.empty("test").with(1, List.of("a")).with(2, List.of("b")).with(3, List.of("c"));

    private final Queue<Runnable> network = new ArrayDeque<>();
    private long nowNanos;
    private final Peer one = new Peer(1);
    private final Peer two = new Peer(2);
    private final Peer three = new Peer(3);

    private final class Peer implements ListAgreement.Node {
        final int id;
        final ListAgreement agreement;
        List<Peer> group = List.of();
        MemberList running = THREE;
        boolean isDiskFull;

        Peer(int id) {
            this.id = id;
            agreement = new ListAgreement(id, THREE, this, () -> nowNanos, TIMEOUT);
        }

        @Override
        public void send(ListAgreement.Message type, MemberList list) {
            network.add(() -> group.forEach(peer -> peer.agreement.delivered(id, type, list)));
        }

        @Override
        public boolean store(MemberList list) {
            return !isDiskFull;
        }

        @Override
        public boolean apply(MemberList list) {
            running = list;
            return true;
        }

        CompletableFuture<Void> request(UnaryOperator<MemberList> edit) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            agreement.request(edit, result);
            return result;
        }

        CompletableFuture<Void> add(int added) {
            return request(list -> list.add(added, List.of("host" + added)));
        }

        Set<Integer> ids() {
            return running.addresses().keySet();
        }
    }

    private void connect(Peer... peers) {
        List<Integer> ids = List.of(peers).stream().map(peer -> peer.id).toList();
        for (Peer peer : peers) {
            peer.group = List.of(peers);
            peer.agreement.groupChanged(ids);
            peer.agreement.ringChanged(ids);
        }
        deliver();
    }

    private void deliver() {
        while (!network.isEmpty()) {
            network.remove().run();
        }
    }

    private void pass(Duration time) {
        deliver();
        nowNanos += time.toNanos();
        List.of(one, two, three).forEach(peer -> peer.agreement.advance());
        deliver();
    }

    private Throwable failure(CompletableFuture<Void> result) {
        pass(TIMEOUT.plusSeconds(1));
        assertTrue(result.isDone());
        return Objects.requireNonNull(
                assertThrows(CompletionException.class, result::join).getCause());
    }

    private void assertSucceeds(CompletableFuture<Void> result) {
        deliver();
        assertTrue(result.isDone());
        result.join();
    }

    @Test
    void concurrentChangesBothTakeEffect() {
        connect(one, two, three);
        CompletableFuture<Void> first = one.add(4);
        CompletableFuture<Void> second = two.add(5);
        assertSucceeds(first);
        assertSucceeds(second);
        assertSucceeds(three.add(4));
        assertEquals(Set.of(1, 2, 3, 4, 5), three.ids());
        assertEquals(4, three.running.version());
    }

    @Test
    void onlyTheMajorityChangesTheListAndTheMinorityCatchesUp() {
        connect(one, two);
        connect(three);
        CompletableFuture<Void> refused = three.request(list -> list.remove(1));
        assertSucceeds(one.add(4));
        assertEquals(
                CorosyncStatus.TRY_AGAIN,
                assertInstanceOf(CorosyncException.class, failure(refused)).status());
        assertEquals(THREE, three.running);
        connect(one, two, three);
        assertEquals(Set.of(1, 2, 3, 4), three.ids());
    }

    @Test
    void membersKeepTheirLinksToARemovedNodeUntilItHasLeft() {
        connect(one, two, three);
        CompletableFuture<Void> removal = one.request(list -> list.remove(3));
        deliver();
        assertEquals(Set.of(1, 2), three.ids());
        assertEquals(Set.of(1, 2, 3), one.ids());
        connect(one, two);
        assertSucceeds(removal);
        assertEquals(Set.of(1, 2), one.ids());
    }

    @Test
    void nodeOutsideTheGroupPreventsAChange() {
        connect(one, two);
        one.agreement.ringChanged(List.of(1, 2, 3));
        assertEquals(
                CorosyncStatus.NOT_SUPPORTED,
                assertInstanceOf(CorosyncException.class, failure(one.add(4))).status());
        assertEquals(THREE, two.running);
    }

    @Test
    void fullDiskLeavesTheOutcomeOpenUntilTheListIsStored() {
        connect(one, two, three);
        three.isDiskFull = true;
        assertInstanceOf(TimeoutException.class, failure(one.add(4)));
        assertEquals(Set.of(1, 2, 3, 4), two.ids());
        assertEquals(THREE, three.running);
        three.isDiskFull = false;
        pass(Duration.ofSeconds(1));
        assertEquals(two.running, three.running);
    }

    @Test
    void proposalThatReachesOnlyAMinorityIsNotConfirmedAndTheListsConverge() {
        connect(one, two, three);
        CompletableFuture<Void> interrupted = three.add(5);
        connect(three);
        connect(one, two);
        assertSucceeds(one.add(4));
        assertFalse(interrupted.isDone());
        connect(one, two, three);
        assertSucceeds(interrupted);
        assertEquals(one.running, three.running);
        assertEquals(Set.of(1, 2, 3, 4, 5), one.ids(), "the confirmed change survives");
    }

    @Test
    void rejectsInvalidChanges() {
        connect(one, two, three);
        assertInstanceOf(IllegalArgumentException.class, failure(one.add(2)));
        assertInstanceOf(IllegalArgumentException.class, failure(one.request(list -> list.add(4, List.of("a")))));
        assertInstanceOf(IllegalArgumentException.class, failure(one.request(list -> list.add(4, List.of("x", "y")))));
        assertThrows(
                IllegalArgumentException.class, () -> THREE.remove(1).remove(2).remove(3));
    }
}
