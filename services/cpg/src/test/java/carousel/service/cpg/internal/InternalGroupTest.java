package carousel.service.cpg.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.totem.RingId;
import carousel.service.cpg.internal.FakeRing.Software;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Services, clients and satellites in the internal groups. */
class InternalGroupTest {
    private static final String CONSOLE = InternalGroup.CONSOLE.groupName();
    private static final int RESERVED_ID = Participants.FIRST_SERVICE_PROCESS_ID + 7;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private static final class Service extends RecordingListener implements InternalGroupListener {
        final List<InternalGroupChange> changes = new ArrayList<>();

        @Override
        public void groupChanged(InternalGroupChange change) {
            changes.add(change);
            InternalGroupListener.super.groupChanged(change);
        }

        InternalGroupChange lastChange() {
            return changes.get(changes.size() - 1);
        }
    }

    private final FakeRing ring = new FakeRing();
    private final FakeRing.Node one = ring.attached(1);
    private final FakeRing.Node two = ring.attached(2);
    private final Service service = new Service();

    /** Forms the ring, joins the service on node 1, and forgets what that has reported. */
    private CpgSession begin(String group) {
        ring.form(one, two);
        CpgSession session = one.join(group, service);
        ring.run();
        assertEquals(List.of("members [1] left [] joined [1JOIN]"), service.lines);
        service.lines.clear();
        return session;
    }

    private void send(CpgSession session, String text) {
        assertFalse(session.multicast(UTF_8.encode(text)).isCompletedExceptionally());
        ring.run();
    }

    private FakeSatellite satelliteOf(FakeRing.Node parent) {
        FakeSatellite.Carrier carrier = new FakeSatellite.Carrier();
        parent.service.relay().setListener(carrier);
        FakeSatellite satellite = new FakeSatellite(1001, parent);
        satellite.connect(parent, carrier);
        ring.run();
        return satellite;
    }

    private static List<ByteBuffer> joinAndMessage(String group, GroupMember member) {
        GroupName name = GroupName.of(group);
        return List.of(
                CpgMessages.process(CpgMessages.PROCJOIN, name, member.processId(), Reason.JOIN),
                CpgMessages.mcast(name, member, 1));
    }

    @ParameterizedTest
    @EnumSource
    void serviceReceivesOnlyOtherServices(InternalGroup group) {
        String name = group.groupName();
        begin(name);
        FakeSatellite satellite = satelliteOf(two);
        RecordingListener observer = new RecordingListener();
        send(one.join(name, observer), "local");
        send(two.join(name, new RecordingListener()), "remote");
        send(satellite.join(name, new RecordingListener()), "satellite");
        send(satellite.join(name, new Service()), "service of a satellite");
        assertEquals(List.of(), service.lines);
        assertFalse(service.lastChange().concernsParticipants());
        assertTrue(
                observer.lines.containsAll(List.of("message 1 local", "message 2 remote", "message 1001 satellite")),
                "observers still form a group: " + observer.lines);

        send(two.join(name, new Service()), "state");
        assertEquals(List.of("members [1, 2] left [] joined [2JOIN]", "message 2 state"), service.lines);
    }

    @ParameterizedTest
    @EnumSource
    void observersReceiveOnlyMessagesAddressedToThem(InternalGroup group) {
        CpgSession session = begin(group.groupName());
        RecordingListener client = new RecordingListener();
        two.join(group.groupName(), client);
        FakeSatellite satellite = satelliteOf(two);
        RecordingListener outside = new RecordingListener();
        satellite.join(group.groupName(), outside);
        ring.run();
        int receivedBefore = satellite.received;
        send(session, "secret");
        assertFalse(client.lines.contains("message 1 secret"));
        assertEquals(receivedBefore, satellite.received);

        var _ = session.multicastToObservers(UTF_8.encode("public"));
        ring.run();
        assertTrue(client.lines.contains("message 1 public"));
        assertTrue(outside.lines.contains("message 1 public"));
        assertEquals(List.of("message 1 secret"), service.lines);
    }

    @Test
    void clientCannotTakeAReservedProcessIdExceptInOrdinaryGroups() {
        begin(CONSOLE);
        CorosyncException failureStatus = assertThrows(
                CorosyncException.class,
                () -> two.service.join(
                        JoinRequest.of(CONSOLE).withProcessId(RESERVED_ID), new RecordingListener(), Runnable::run));
        assertEquals(CorosyncStatus.ACCESS, failureStatus.status());
        Session ordinary = two.service.join(
                JoinRequest.of("g").withProcessId(RESERVED_ID), new RecordingListener(), Runnable::run);
        assertEquals(RESERVED_ID, ordinary.processId());
        assertEquals(
                CorosyncStatus.INVALID_PARAM,
                assertThrows(CorosyncException.class, () -> two.join("g", new Service()))
                        .status());
    }

    @Test
    void reservedProcessIdOnADaemonProvesNothing() {
        two.software = Software.DAEMON;
        begin(CONSOLE);
        joinAndMessage(CONSOLE, new GroupMember(2, RESERVED_ID))
                .forEach(message -> assertTrue(two.multicast(message, NOTHING)));
        ring.run();
        assertEquals(2, service.changes.get(1).all().members().size());
        assertEquals(List.of(), service.lines);
    }

    @Test
    void satelliteCannotPoseAsTheServiceOfItsParent() {
        begin(CONSOLE);
        satelliteOf(two);
        joinAndMessage(CONSOLE, new GroupMember(2, RESERVED_ID))
                .forEach(message -> assertTrue(two.service.relay().multicast(1001, message)));
        ring.run();
        assertEquals(2, service.changes.get(1).all().members().size());
        assertEquals(List.of(), service.lines);
    }

    @Test
    void mergeAndPartitionReportOnlyServices() {
        FakeRing.Node daemon = ring.attached(3);
        daemon.software = Software.DAEMON;
        ring.form(one);
        ring.form(two, daemon);
        one.join(CONSOLE, service);
        two.join(CONSOLE, new Service());
        two.join(CONSOLE, new RecordingListener());
        daemon.join(CONSOLE, new Service());
        ring.run();
        service.lines.clear();
        ring.form(one, two, daemon);
        ring.form(one);
        assertEquals(
                List.of("members [1, 2] left [] joined [2NODEUP]", "members [1] left [2NODEDOWN] joined []"),
                service.lines.stream()
                        .filter(line -> line.startsWith("members"))
                        .toList());
    }

    @Test
    void observerCannotInterruptALongMessageOfAService() {
        CpgSession session = begin(CONSOLE);
        one.messagesAllowed = 1;
        CompletableFuture<Void> result = session.multicast(ByteBuffer.allocate(Cpg.MAX_ATOMIC_MESSAGE_BYTES + 1));
        ring.run();
        two.join(CONSOLE, new RecordingListener());
        ring.run();
        one.messagesAllowed = 10;
        one.service.sendQueueAvailable();
        ring.run();
        assertFalse(result.isCompletedExceptionally());
        assertEquals(List.of("message 1 " + (Cpg.MAX_ATOMIC_MESSAGE_BYTES + 1) + " bytes"), service.lines);
    }

    @Test
    void unfinishedMessagesOfAnObserverEndOnlyObservers() {
        begin(CONSOLE);
        RecordingListener local = new RecordingListener();
        one.join(CONSOLE, local);
        GroupMember flooder = two.join(CONSOLE, new RecordingListener()).self();
        ring.run();
        ByteBuffer header = CpgMessages.newPartialHeader();
        ByteBuffer piece = ByteBuffer.allocate(Cpg.MAX_ATOMIC_MESSAGE_BYTES);
        for (int i = 0; i <= one.service.backlog().limitBytes() / piece.remaining(); i++) {
            int type = i == 0 ? CpgMessages.FIRST : CpgMessages.CONTINUED;
            CpgMessages.putPartial(header, GroupName.of(CONSOLE), flooder, Integer.MAX_VALUE, piece.remaining(), type);
            assertTrue(two.multicast(header, piece));
            ring.run();
        }
        assertTrue(local.lines.contains("ended"));
        assertEquals(List.of(), service.lines);
    }

    @Test
    void blockedListenerPausesOnlyTheApplicationsOfItsGroup() {
        CpgSession own = begin(CONSOLE);
        CpgSession blocked = one.service.join(JoinRequest.of(CONSOLE), new RecordingListener(), task -> {});
        CpgSession otherGroup = one.join("g", new RecordingListener());
        CpgSession remote = two.join(CONSOLE, new RecordingListener());
        ring.run();
        for (int i = 0; i <= one.service.backlog().pauseBytes() / 1_000_000; i++) {
            var _ = remote.multicast(ByteBuffer.allocate(1_000_000));
            ring.run();
        }
        List<CompletableFuture<Void>> results =
                List.of(blocked.multicast(NOTHING), own.multicast(NOTHING), otherGroup.multicast(NOTHING));
        ring.run();
        assertEquals(
                List.of(false, true, true),
                results.stream().map(CompletableFuture::isDone).toList());
    }

    private Set<Integer> stateless() {
        return one.service.nodesWithoutSupervisorState(one.service.ring());
    }

    @Test
    void nodeMayHaveStateOnceItsSupervisorHasJoined() {
        String name = InternalGroup.SUPERVISORS.groupName();
        begin(CONSOLE);
        send(one.join(name, new RecordingListener()), "an observer");
        assertEquals(Set.of(1, 2), stateless());

        CpgSession supervisor = two.join(name, new Service());
        ring.run();
        supervisor.close();
        ring.run();
        assertEquals(Set.of(1), stateless());

        RingId earlier = one.service.ring();
        ring.form(one, two);
        assertEquals(Set.of(1), stateless());
        assertEquals(Set.of(), one.service.nodesWithoutSupervisorState(earlier));
    }

    @Test
    void daemonHasNoSupervisorStateButRelease050MayHave() {
        assertFalse(CpgMessages.mayHaveSupervisorState(CpgMessages.downList(1, List.of())));
        assertTrue(CpgMessages.mayHaveSupervisorState(
                CpgMessages.downList(1, List.of()).putInt(20, 1)));
    }
}
