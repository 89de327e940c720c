package carousel.engine.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.ServiceAttachments.Attachment;
import carousel.api.internal.ServiceAttachments.State;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.service.GroupService;
import carousel.api.internal.service.LocalService;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.RingStore;
import carousel.api.node.NodeStatus;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.itest.doubles.DirectLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the engine against a link manager and a ring that only record their calls. */
class NodeEngineTest {
    private static final RingId RING = new RingId(1, 8);

    private final List<String> log = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final DirectLoop loop = new DirectLoop();
    private final FakeKnet knet = new FakeKnet(log);
    private final FakeTotem totem = new FakeTotem(log);
    private final FakeService two = new FakeService(2, "two", log);
    private final NodeEngine node = node();

    private NodeEngine node() {
        return new NodeEngine(
                Configurations.threeNodes(Path.of("state")), loop, knet, totem, new NoStore(), new TestOwner(failures));
    }

    private static final class NoStore implements RingStore {
        @Override
        public long load() {
            return 0;
        }

        @Override
        public void store(long ringSequence) {}
    }

    /** A node alone in its ring, synchronised, with service 2. */
    private void running() {
        node.attach(two);
        turn();
        assertTrue(node.isSynchronised());
        log.clear();
    }

    private static ByteBuffer message(int service) {
        ByteBuffer message = ByteBuffer.allocate(RequestHeader.LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        RequestHeader.put(message, service << 16, RequestHeader.LENGTH);
        return message;
    }

    @Test
    void configuresLinksImmediatelyAndStartsRingAfterDelay() {
        node.start();
        assertEquals(
                List.of(
                        "knet open",
                        "host 2 node2",
                        "link 2 0 udp /10.55.0.1:5405 to /10.55.0.2:5405 priority 1 ping 750/1500/2048/2",
                        "link 2 1 sctp /10.55.1.1:5407 to /10.55.1.2:5407 priority 9 ping 100/200/10/3",
                        "host 3 node3",
                        "link 3 0 udp /10.55.0.1:5405 to /10.55.0.3:5405 priority 1 ping 750/1500/2048/2",
                        "link 3 1 sctp /10.55.1.1:5407 to /10.55.1.3:5407 priority 9 ping 100/200/10/3"),
                log);
        log.clear();
        node.componentsReady();
        loop.advanceMillis(99);
        assertEquals(List.of(), log);
        loop.advanceMillis(1);
        assertEquals(List.of("totem start"), log, "A-3");
    }

    /** At an MTU of 1500 a packet has 1472 bytes, of which AES with sha512 leaves the fewest for data (knet-wire 5.2). */
    @Test
    void preferredDatagramFitsOneSystemCall() {
        node.start();
        long packets = (totem.preferredDatagramBytes + 1364L) / 1365;
        assertEquals(65_507 / 1472, packets, "as many as the longest datagram of UDP holds");
    }

    @Test
    void ringWaitsForAllComponents() {
        node.start();
        log.clear();
        loop.advanceMillis(5000);
        node.attach(two);
        assertEquals(List.of("two attach"), log);
        node.componentsReady();
        assertEquals(List.of("two attach", "totem start"), log);
    }

    @Test
    void nodeIsUpToDateWhenTheRingKnowsEveryService() {
        running();
        assertTrue(node.isUpToDate());
        FakeService three = new FakeService(3, "three", log);
        node.attach(three);
        assertTrue(node.isSynchronised(), "the ring has not been notified yet");
        assertFalse(node.isUpToDate());
        assertFalse(node.status().synchronised());
        RingId next = new RingId(1, 12);
        totem.form(next, List.of(1), List.of(1));
        assertFalse(node.isUpToDate());
        totem.synchronise(next, 2, 3);
        assertTrue(node.isUpToDate());
        assertTrue(node.status().synchronised());
    }

    @Test
    void closesLinksWhenRingSettingsAreRejected() {
        log.clear();
        totem.error = new IllegalArgumentException("token");
        assertThrows(IllegalArgumentException.class, this::node);
        assertEquals(List.of("knet open", "knet close"), log);
    }

    @Test
    void serviceAttachedBeforeStartNeedsNoNewRing() {
        node.start();
        node.componentsReady();
        log.clear();
        node.attach(two);
        loop.advanceMillis(100);
        assertEquals(List.of("two attach", "totem start"), log);
    }

    @Test
    void doesNotAttachUnconfiguredService() {
        running();
        FakeService five = new FakeService(5, "five", log);
        five.unwanted = true;
        node.attach(five);
        node.detach(five);
        assertEquals(List.of(), log);
    }

    @Test
    void routesGroupMessagesInBothDirections() {
        running();
        node.delivered(MessageGroup.YKD, 3, ByteBuffer.allocate(4));
        GroupService.Sender group = Objects.requireNonNull(two.group);
        assertTrue(group.multicast(ByteBuffer.allocate(4)));
        assertEquals(List.of("two group message of 3", "send to ykd"), log);
        node.stop(() -> {});
        assertFalse(group.multicast(ByteBuffer.allocate(4)));
    }

    @Test
    void lateServiceTriggersNewRing() {
        running();
        FakeService five = new FakeService(5, "five", log);
        node.attach(five);
        assertEquals(List.of("five attach", "totem gather"), log);
    }

    @Test
    void serviceWithoutSynchronisationReceivesCurrentRing() {
        running();
        FakeService five = new FakeService(5, "five", log);
        five.skipsSynchronisation = true;
        node.attach(five);
        assertEquals(List.of("five attach", "five init [1] [1]", "five activate", "five synchronised"), log);
        assertTrue(node.isUpToDate());
        log.clear();
        node.delivered(MessageGroup.EXECUTIVE, 1, message(5));
        assertEquals(List.of("five deliver"), log);
    }

    @Test
    void serviceAttachedDuringRoundIsExcludedFromIt() {
        running();
        totem.form(new RingId(1, 12), List.of(1), List.of(1));
        FakeService five = new FakeService(5, "five", log);
        node.attach(five);
        log.clear();
        totem.synchronise(new RingId(1, 12), 2);
        node.sendQueueAvailable();
        assertEquals(
                List.of("two process", "two activate", "totem synchronised", "two synchronised", "two queue"), log);
    }

    @Test
    void serviceDetachedDuringItsPhaseIsNotCalledAgain() {
        running();
        totem.form(new RingId(1, 12), List.of(1), List.of(1));
        node.detach(two);
        log.clear();
        totem.synchronise(new RingId(1, 12), 2);
        assertEquals(List.of("totem synchronised"), log);
    }

    @Test
    void rejectedFinalMessageTriggersNewRing() {
        running();
        two.sendsOnDetach = true;
        totem.full = true;
        node.detach(two);
        assertEquals(List.of("two goodbye refused", "two detach", "totem gather"), log);
        log.clear();
        totem.full = false;
        FakeService three = new FakeService(3, "three", log);
        node.attach(three);
        three.sendsOnDetach = true;
        log.clear();
        node.detach(three);
        assertEquals(List.of("send 3", "three goodbye", "three detach"), log, "the others know");
    }

    /** Records the calls that the engine promises to a local service. */
    private final class Local implements LocalService {
        @Override
        public int id() {
            return 34;
        }

        @Override
        public String name() {
            return "local";
        }

        @Override
        public void attach(ServiceContext context) {
            log.add("local attach");
        }

        @Override
        public void detach() {
            log.add("local detach");
        }

        @Override
        public void deliver(int function, int senderNodeId, ByteBuffer message) {
            log.add("local deliver");
        }

        @Override
        public void syncInit(List<Integer> transitional, List<Integer> members, RingId ring) {
            log.add("local init " + ring.sequence());
        }

        @Override
        public void synchronised() {
            log.add("local synchronised");
        }
    }

    @Test
    void localServiceLeavesItsIdToAnOrdinaryService() {
        running();
        Local local = new Local();
        node.attach(local);
        assertEquals(List.of("local attach", "local init 8", "local synchronised"), log);
        assertEquals(Map.of(2, "two", 34, "local"), node.status().services());

        log.clear();
        node.attach(new FakeService(34, "mine", log));
        node.delivered(MessageGroup.EXECUTIVE, 1, message(34));
        node.detach(local);
        node.delivered(MessageGroup.EXECUTIVE, 1, message(34));
        node.attach(local);
        node.delivered(MessageGroup.EXECUTIVE, 1, message(34));
        assertEquals(3, log.stream().filter("mine deliver"::equals).count(), log::toString);
        assertFalse(log.contains("local deliver"), log::toString);
        assertEquals(Map.of(2, "two", 34, "mine", 98, "local"), node.status().services());
    }

    @Test
    void synchronisationHasNoBarrierForALocalService() {
        running();
        node.attach(new Local());
        log.clear();
        RingId next = new RingId(1, 12);
        totem.form(next, List.of(1), List.of(1));
        totem.synchronise(next, 2);
        assertTrue(node.isSynchronised());
        assertEquals(
                List.of("local init 12", "local synchronised"),
                log.stream().filter(line -> line.startsWith("local")).toList());
    }

    @Test
    void serviceListsOfMembersLastUntilTheNextRing() {
        running();
        ServiceContext context = Objects.requireNonNull(two.context);
        assertEquals(Set.of(2), context.servicesOf(1));
        assertEquals(Set.of(), context.servicesOf(3));
        totem.form(new RingId(1, 12), List.of(1), List.of(1));
        assertEquals(Set.of(), context.servicesOf(1));
    }

    @Test
    void secondServiceOfAnIdWaitsForTheFirstToLeave() {
        running();
        FakeService newer = new FakeService(2, "newer", log);
        node.attach(newer);
        node.delivered(MessageGroup.EXECUTIVE, 1, message(2));
        assertEquals(List.of("two deliver"), log);
        log.clear();
        node.detach(two);
        assertEquals(List.of("two detach", "newer attach", "totem gather"), log);
        node.detach(newer);
        assertEquals(Map.of(), node.status().services());
    }

    @Test
    void secondServiceOfAnIdIsAProblemUntilItHasTheId() {
        running();
        FakeService newer = new FakeService(2, "newer", log);
        node.attach(newer);
        assertEquals(new Attachment("two", 2, State.ATTACHED, ""), node.attachment(two));
        assertEquals(
                new Attachment("newer", 2, State.WAITING, "the id 2, which the service two uses"),
                node.attachment(newer));
        assertEquals(List.of("service_id_conflict"), problemKinds());
        node.detach(two);
        assertEquals(State.ATTACHED, node.attachment(newer).state());
        assertFalse(problemKinds().contains("service_id_conflict"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"id", "attach"})
    void serviceThatThrowsWhileItIsAttachedIsAProblemUntilItLeaves(String method) {
        running();
        FakeService three = new FakeService(3, "three", log);
        three.fails = method;
        node.attach(three);
        assertEquals(
                new Attachment("three", -1, State.FAILED, "java.lang.IllegalStateException: as the test wants"),
                node.attachment(three));
        assertEquals(List.of("service_failed"), problemKinds());
        node.detach(three);
        assertEquals(List.of(), problemKinds());
        assertEquals(Map.of(2, "two"), node.status().services());
    }

    private List<String> problemKinds() {
        return node.problems().stream().map(Problem::kind).toList();
    }

    @Test
    void waitingServiceThatLeavesIsForgotten() {
        running();
        FakeService newer = new FakeService(2, "newer", log);
        node.attach(newer);
        node.detach(newer);
        node.detach(two);
        assertEquals(List.of("two detach"), log);
    }

    @Test
    void serviceThatFailsToAttachIsNotLoaded() {
        FakeService broken = new FakeService(4, "broken", log);
        broken.fails = "attach";
        node.attach(broken);
        assertEquals(Map.of(), node.status().services());
        node.delivered(MessageGroup.EXECUTIVE, 1, message(4));
        assertEquals(List.of("knet open", "broken attach"), log);
    }

    @Test
    void isolatesServiceFailuresInDeliverAndDetach() {
        running();
        two.fails = "deliver";
        node.delivered(MessageGroup.EXECUTIVE, 1, message(2));
        two.fails = "detach";
        node.stop(() -> log.add("stopped"));
        assertEquals(List.of("two deliver", "two detach", "totem leave", "knet close", "stopped"), log);
    }

    @Test
    void scenario62_dropsMalformedExecutiveMessages() {
        running();
        for (int service : new int[] {63, 64, 65_535}) {
            node.delivered(MessageGroup.EXECUTIVE, 1, message(service));
        }
        for (int size : new int[] {-1, 0, RequestHeader.LENGTH - 1, RequestHeader.LENGTH + 1, Integer.MAX_VALUE}) {
            ByteBuffer lying = message(2);
            RequestHeader.put(lying, 2 << 16, size);
            node.delivered(MessageGroup.EXECUTIVE, 1, lying);
        }
        for (int length = 0; length < RequestHeader.LENGTH; length++) {
            node.delivered(MessageGroup.EXECUTIVE, 1, message(2).limit(length));
        }
        assertEquals(List.of(), log);
        assertEquals(List.of(), failures);
        node.delivered(MessageGroup.EXECUTIVE, 1, message(2));
        assertEquals(List.of("two deliver"), log);
    }

    @Test
    void serviceIdsAreChecked() {
        node.attach(new FakeService(64, "high", log));
        node.attach(new FakeService(-1, "low", log));
        assertEquals(List.of("knet open"), log);
    }

    @Test
    void X1_stopDetachesServicesThenLeavesThenClosesLinks() {
        running();
        FakeService five = new FakeService(5, "five", log);
        node.attach(five);
        two.sendsOnDetach = true;
        five.sendsOnDetach = true;
        log.clear();
        node.stop(() -> log.add("stopped"));
        assertEquals(
                List.of(
                        "send 5",
                        "five goodbye",
                        "five detach",
                        "send 2",
                        "two goodbye",
                        "two detach",
                        "totem leave",
                        "knet close",
                        "stopped"),
                log);
        assertFalse(node.isSynchronised());
    }

    @Test
    void X1_theTokenReachesANodeThatLeaves() {
        running();
        totem.leavesAtOnce = false;
        node.stop(() -> log.add("stopped"));
        log.clear();
        knet.listener().received(2, ByteBuffer.allocate(10));
        assertEquals(List.of("totem received from 2"), log, "else what is queued could not be sent");
    }

    @Test
    void stopDuringARoundDoesNotAbortServicesThatAreGone() {
        running();
        totem.form(new RingId(1, 12), List.of(1), List.of(1));
        log.clear();
        node.stop(() -> log.add("stopped"));
        assertEquals(List.of("two detach", "totem leave", "knet close", "stopped"), log);
        assertFalse(loop.runningTimers() > 0);
    }

    @Test
    void stopBeforeTheRingStartsKeepsItFromStarting() {
        node.start();
        node.componentsReady();
        node.stop(() -> log.add("stopped"));
        log.clear();
        loop.advanceMillis(1000);
        assertEquals(List.of(), log);
        node.stop(() -> log.add("stopped again"));
        assertEquals(List.of("stopped again"), log);
    }

    @Test
    void failedRingDetachesServicesAndClosesTheLinks() {
        running();
        two.sendsOnDetach = true;
        IOException cause = new IOException("disk full");
        node.failed(cause);
        assertEquals(List.of("two goodbye refused", "two detach", "knet close"), log);
        assertSame(cause, failures.get(0));
        node.failed(cause);
        assertEquals(1, failures.size());
    }

    @Test
    void failedRingReachesItsOwnerWhateverAServiceThrows() {
        running();
        node.attach(new FakeService(3, "three", log));
        log.clear();
        two.fails = "detach";
        two.error = new OutOfMemoryError("Java heap space");
        IllegalStateException cause = new IllegalStateException("broken");
        node.failed(cause);
        assertEquals(List.of("two detach", "three detach", "knet close"), log);
        assertEquals(List.of(cause), failures);
    }

    @Test
    void aDeniedThreadFailsOnlyItsCallButExhaustedMemoryIsFatal() {
        running();
        two.fails = "deliver";
        two.error = new OutOfMemoryError("unable to create native thread: possibly out of memory");
        node.delivered(MessageGroup.EXECUTIVE, 1, message(2));
        assertEquals(List.of("two deliver"), log);
        two.error = new OutOfMemoryError("Java heap space");
        assertThrows(OutOfMemoryError.class, () -> node.delivered(MessageGroup.EXECUTIVE, 1, message(2)));
    }

    @Test
    void stopCompletesWhenRingFailsWhileLeaving() {
        running();
        totem.leavesAtOnce = false;
        node.stop(() -> log.add("stopped"));
        log.clear();
        node.failed(new IllegalStateException("broken"));
        assertEquals(List.of("knet close", "stopped"), log);
        assertEquals(List.of(), failures);
    }

    @Test
    void messagesWaitForTheRound() {
        node.attach(two);
        assertFalse(two.send(), "no ring yet");
        turn();
        assertTrue(two.send());
        totem.form(new RingId(1, 12), List.of(1), List.of(1));
        assertFalse(two.send(), "a round runs");
    }

    @Test
    void stoppingNodeCompletesTheRoundThatItsQueuedMessagesWaitFor() {
        running();
        RingId next = new RingId(1, 12);
        totem.form(next, List.of(1), List.of(1));
        totem.leavesAtOnce = false;
        node.stop(() -> {});

        totem.synchronise(next, 2);

        assertTrue(log.contains("totem synchronised"), log.toString());
        assertFalse(node.isSynchronised());
    }

    private void turn() {
        node.start();
        node.componentsReady();
        loop.advanceMillis(100);
        totem.form(RING, List.of(1), List.of(1));
        totem.synchronise(RING, 2);
    }

    @Test
    void transitionalMembersAreThoseThatAreInTheNewRing() {
        running();
        totem.form(new RingId(1, 12), List.of(1, 3), List.of(1, 2));
        assertTrue(log.contains("two init [1] [1, 2]"), log.toString());
    }

    @Test
    void statusNamesNodesAndServices() {
        running();
        NodeStatus status = node.status();
        assertEquals(Map.of(1, "node1", 2, "node2", 3, "node3"), status.nodeNames());
        assertEquals(Map.of(2, "two"), status.services());
        assertEquals("node1", status.nodeName());
        assertEquals("none", status.compressionModel());
        assertEquals("none", status.cryptoModel());
        assertTrue(status.synchronised());
    }

    /** Services that Corosync does not have may depend on those that it has (services reference 1.1). */
    @Test
    void unloadsCorosyncServicesLastInCorosyncOrder() {
        List<String> names =
                List.of("cmap", "cfg", "cpg", "quorum", "pload", "votequorum", "mon", "wd", "own", "newest");
        for (int id = 0; id < names.size(); id++) {
            node.attach(new FakeService(id, names.get(id), log));
        }
        log.clear();
        node.stop(() -> {});
        turn();
        assertEquals(
                List.of("newest", "own", "votequorum", "cmap", "cfg", "cpg", "quorum", "pload", "mon", "wd"),
                log.stream()
                        .filter(line -> line.endsWith(" detach"))
                        .map(line -> line.replace(" detach", ""))
                        .toList());
    }
}
