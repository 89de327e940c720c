package carousel.cluster.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.command.InitialConfiguration;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.MemberDisk;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import carousel.cluster.internal.store.RevisionHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real protocol classes on one thread. Each message and each disk write is a step at which a fault can occur.
 */
public final class SimulatedCluster {
    static final Path CONFIGURATION = Path.of("/etc/corosync/corosync.conf");

    /** Unwinds the stack of a node that was killed. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    interface Action {
        void run() throws ClusterException;
    }

    final SortedMap<Integer, Machine> machines = new TreeMap<>();
    final List<String> output = new ArrayList<>();
    final Random random;

    /** Every revision that any node has committed, by sequence number. */
    final SortedMap<Long, Revision> history = new TreeMap<>();

    /** False while a test uses --force or another documented exception to the invariant. */
    boolean checksQuorum = true;

    private final QuorumInvariant invariant = new QuorumInvariant(this);

    Runnable atStep = () -> {};

    /** Runs while a request is in flight. It may start another operation, which then overtakes the request. */
    Runnable inFlight = () -> {};

    /** Creates a cluster with two links, through the same steps as init and join. */
    public SimulatedCluster(int size, long seed) throws ClusterException {
        random = new Random(seed);
        ConfigText text = InitialConfiguration.create("test", new UUID(0, 0), "n1", addresses("n1"));
        install(
                1,
                Revision.first(
                        text, newKey(), new ClusterMember(1, "n1", ClusterMember.Role.VOTER), Revision.DEFAULT_PORT));
        for (int id = 2; id <= size; id++) {
            join(node(1), "n" + id);
            node(id).recover();
        }
        output.clear();
    }

    /** Returns a cluster whose nodes all start with this revision, which is quicker than joining them. */
    static SimulatedCluster of(Revision revision) throws ClusterException {
        SimulatedCluster cluster = new SimulatedCluster(1, 1);
        revision.memberIds().forEach(id -> cluster.install(id, revision));
        return cluster;
    }

    static List<String> addresses(String name) {
        return List.of(name + "-a", name + "-b");
    }

    static ChangeCoordinator.Edit setToken(int millis) {
        return base -> Edits.apply(base, base.text().with("totem", "token", Integer.toString(millis)), "");
    }

    /** Gives one node this many votes, and every other voter one. */
    static ChangeCoordinator.Edit setVotes(int nodeId, int votes) {
        return base -> {
            ConfigText text = base.text();
            for (int id : base.voterIds()) {
                text = text.with(
                        ListedNode.find(text, id).orElseThrow().section(),
                        "quorum_votes",
                        Integer.toString(id == nodeId ? votes : 1));
            }
            return Edits.apply(base, text, "");
        };
    }

    ChangeCoordinator.Edit rotateKey() {
        return base -> base.withKey(newKey());
    }

    private Bytes newKey() {
        return Bytes.random(random, Revision.KEY_BYTES);
    }

    Machine node(int id) {
        return Objects.requireNonNull(machines.get(id));
    }

    public Revision newest() {
        return Objects.requireNonNull(history.get(history.lastKey()));
    }

    void join(Machine member, String name) throws ClusterException {
        Revision revision = member.change(base ->
                Edits.join(base, name, addresses(name), name, member.host.ring().members()));
        install(ListedNode.named(revision.text(), name).id(), revision);
    }

    void joinWitness(Machine member, String name) throws ClusterException {
        Revision revision = member.change(base -> Edits.withRole(
                Edits.join(base, name, addresses(name), name, member.host.ring().members()), name, true));
        install(ListedNode.named(revision.text(), name).id(), revision);
    }

    /** Gives a node's place to a new machine with another TLS key. */
    void replace(Machine member, String name) throws ClusterException {
        String fingerprint = name + "-" + random.nextLong();
        Revision revision = member.change(base -> Edits.replace(
                base, name, List.of(), fingerprint, member.host.ring().members()));
        install(ListedNode.named(revision.text(), name).id(), revision);
    }

    void install(int id, Revision revision) {
        MemberState state = MemberState.initial(new MemberState.Local(id, "", Bytes.EMPTY), revision);
        Machine machine = new Machine(state);
        machines.put(id, machine);
        machine.boot();
    }

    /** Runs an action that may fail or be killed, and returns whether it succeeded. */
    static boolean attempt(Action action) {
        try {
            action.run();
            return true;
        } catch (ClusterException | Killed e) {
            return false;
        }
    }

    /** Ends all faults, lets the nodes recover, and checks that they have the same files and run with them. */
    Revision healAndCheck() throws ClusterException {
        atStep = () -> {};
        inFlight = () -> {};
        for (Machine machine : machines.values()) {
            machine.partition = 0;
            machine.unwritable = file -> false;
            if (!machine.isUp) {
                machine.boot();
            }
        }
        recoverAll();
        Revision newest = newest();
        for (Machine machine : machines.values()) {
            if (newest.member(machine.id).isEmpty()) {
                assertTrue(machine.host.isStopped || !machine.isUp, "a removed node must stop");
            } else {
                machine.assertHas(newest);
                assertTrue(machine.participant.isVoter());
                assertNull(machine.participant.state().vote().accepted());
                for (RevisionHistory.Entry entry : machine.participant.history().entries(newest)) {
                    assertEquals(
                            Objects.requireNonNull(history.get(entry.sequence()))
                                    .withKey(Bytes.EMPTY),
                            machine.participant.history().read(entry.sequence()).orElseThrow(),
                            "a history holds only decided revisions, without their keys");
                }
            }
        }
        return newest;
    }

    void recoverAll() {
        for (int round = 0; round < 3; round++) {
            machines.values().stream().filter(Machine::isRunning).forEach(machine -> attempt(machine::recover));
        }
    }

    private static <T extends ClusterCodec.Writer> T decode(Bytes bytes, ClusterCodec.Reader<T> reader) {
        try {
            return ClusterCodec.decode(bytes, reader);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    final class Machine implements MemberDisk, Network {
        final int id;
        final Map<Path, Bytes> files = new HashMap<>();
        final NodeStore store = new NodeStore(this, CONFIGURATION);
        final SimulatedNodeRuntime host;
        private final String fingerprint;

        ChangeParticipant participant;
        boolean isUp;
        int partition;

        /** Alters the machine's responses, as another release or a faulty node would. */
        BiFunction<MemberRequest, MemberReply, MemberReply> replies = (request, reply) -> reply;

        Predicate<Path> unwritable = file -> false;

        Machine(MemberState state) {
            id = state.local().nodeId();
            fingerprint = state.committed().member(id).orElseThrow().fingerprint();
            host = new SimulatedNodeRuntime(
                    store,
                    () -> machines.values().stream()
                            .filter(this::reaches)
                            .map(other -> other.id)
                            .collect(Collectors.toSet()));
            host.isQuorate = host::countsQuorum;
            participant = new ChangeParticipant(store, state, host);
            files.put(store.stateFile(), ClusterCodec.encode(state));
        }

        boolean isRunning() {
            return isUp && !host.isStopped;
        }

        private boolean reaches(Machine other) {
            return other.isRunning() && other.partition == partition;
        }

        void boot() {
            attempt(() -> {
                MemberState state = store.load();
                if (state != null) {
                    isUp = true;
                    host.isStopped = false;
                    participant = new ChangeParticipant(store, state, host);
                    participant.commit(state.committed());
                    host.load();
                }
            });
        }

        Revision change(ChangeCoordinator.Edit edit) throws ClusterException {
            return change(edit, ChangeOptions.NONE);
        }

        Revision change(ChangeCoordinator.Edit edit, ChangeOptions options) throws ClusterException {
            return change(Change.of(edit, options, "user" + id, "test")).next();
        }

        ChangeResult change(Change change) throws ClusterException {
            return coordinator().change(change, output::add, output::add);
        }

        ChangeCoordinator coordinator() {
            return new ChangeCoordinator(participant, this, host, random);
        }

        HistoryEdits edits() {
            return new HistoryEdits(participant.history(), "");
        }

        void recover() throws ClusterException {
            coordinator().completeHistory(coordinator().recover());
        }

        void assertHas(Revision revision) throws ClusterException {
            assertEquals(revision.text(), store.readText(CONFIGURATION), "corosync.conf of node " + id);
            assertEquals(revision.key(), files.get(NodeStore.DEFAULT_KEY_FILE), "the key of node " + id);
            assertTrue(isRunning() && host.isRunning(revision), "node " + id + " must have reloaded");
        }

        private void step() {
            atStep.run();
            if (checksQuorum) {
                invariant.check();
            }
            if (!isUp) {
                throw new Killed();
            }
        }

        @Override
        public @Nullable Bytes read(Path file) {
            return files.get(file);
        }

        @Override
        public void write(Path file, Bytes content, String mode) throws ClusterException {
            diskStep(file);
            files.put(file, content);
            if (file.equals(store.stateFile())) {
                Revision committed = decode(content, MemberState::read).committed();
                assertEquals(
                        history.computeIfAbsent(committed.sequence(), _ -> committed),
                        committed,
                        "two revisions have one number");
            }
            diskStep(file); // The file can be in place although the write reports a failure.
        }

        @Override
        public void makePrivate(Path file) {}

        @Override
        public void delete(Path file) throws ClusterException {
            diskStep(file);
            files.remove(file);
        }

        private void diskStep(Path file) throws ClusterException {
            step();
            if (unwritable.test(file)) {
                throw new ClusterException("Cannot write " + file + ": No space left on device.");
            }
        }

        @Override
        public MemberReplies call(Revision revision, Collection<Integer> nodeIds, MemberRequest request) {
            List<Integer> order = new ArrayList<>(nodeIds);
            Collections.shuffle(order, random);
            SortedMap<Integer, MemberReply> replies = new TreeMap<>();
            for (int nodeId : order) {
                inFlight.run();
                step();
                replies.put(
                        nodeId,
                        deliver(
                                machines.get(nodeId),
                                revision.member(nodeId).orElseThrow().fingerprint(),
                                request));
            }
            step();
            return new MemberReplies(revision, replies);
        }

        @Override
        public Bytes sign(Bytes message) {
            return Bytes.of(message.digest() + fingerprint);
        }

        @Override
        public Optional<String> signerOf(Bytes message, Bytes signature) {
            String text = new String(signature.array(), UTF_8);
            String digest = message.digest();
            return text.startsWith(digest) ? Optional.of(text.substring(digest.length())) : Optional.empty();
        }

        private MemberReply deliver(@Nullable Machine target, String expectedPeer, MemberRequest request) {
            if (target == null || !reaches(target) || !expectedPeer.equals(target.fingerprint)) {
                return MemberReply.unreachable("Not reachable.");
            }
            try {
                MemberReply reply = target.replies.apply(request, target.participant.handle(fingerprint, request));
                return target.partition == partition ? reply : MemberReply.unreachable("The reply was lost.");
            } catch (Killed e) {
                return MemberReply.unreachable("Connection reset.");
            }
        }
    }
}
