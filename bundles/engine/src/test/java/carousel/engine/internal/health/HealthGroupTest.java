package carousel.engine.internal.health;

import static carousel.engine.internal.health.LocalHealthTest.summary;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.CpgSession;
import carousel.api.internal.NodeNames;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.itest.doubles.Seeds;
import carousel.itest.doubles.SimulatedGroup;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the exchange of reports and their merging. Node 1 asks. */
class HealthGroupTest {
    private static final NodeNames NAMES = new NodeNames(Map.of(1, "a", 2, "b", 3, "c"));
    private static final NodeHealth HEALTHY = new NodeHealth(List.of(), List.of(), List.of(), List.of());
    private static final Problem FAILED = new Problem(Severity.CRITICAL, "application_down", "db", "Failed.", "Fix.");

    private final Map<Integer, CompletableFuture<NodeHealth>> states = new HashMap<>();
    private final Queue<Runnable> rejoins = new ArrayDeque<>();
    private SimulatedGroup group = new SimulatedGroup(0, 3);

    private HealthGroup start(int members) {
        List<HealthGroup> all = new ArrayList<>();
        for (int id = 1; id <= members; id++) {
            int nodeId = id;
            HealthGroup member = new HealthGroup(() -> stateOf(nodeId), (task, delayNanos) -> rejoins.add(task));
            member.join(group.cpg(id));
            all.add(member);
        }
        group.settle();
        return all.get(0);
    }

    private CompletableFuture<NodeHealth> stateOf(int nodeId) {
        return states.getOrDefault(nodeId, CompletableFuture.completedFuture(HEALTHY));
    }

    private void set(int nodeId, NodeHealth health) {
        states.put(nodeId, CompletableFuture.completedFuture(health));
    }

    private static NodeHealth own(List<Problem> problems) {
        return new NodeHealth(problems, List.of(), List.of(), List.of());
    }

    private List<Problem> merge(HealthGroup.Query query) {
        return ProblemList.of(NAMES, 1, stateOf(1).join(), query.responses(), group.ring(1));
    }

    private List<Problem> ask(HealthGroup asker) {
        try (HealthGroup.Query query = asker.ask()) {
            group.settle();
            return merge(query);
        }
    }

    @Test
    void listsAProblemOfOtherNodesOnceWithTheirNames() {
        HealthGroup asker = start(3);
        assertEquals(List.of(), ask(asker));
        set(3, own(List.of(FAILED)));
        assertEquals("c (id 3): Failed.", ask(asker).get(0).message());
        set(2, own(List.of(FAILED)));
        assertEquals(
                List.of(new Problem(Severity.CRITICAL, FAILED.kind(), "db", List.of(2, 3), "b, c: Failed.", "Fix.")),
                ask(asker));
    }

    @Test
    void learnsAClusterProblemThatOnlyOtherNodesCanSee() {
        NodeHealth seen = new NodeHealth(List.of(), List.of(FAILED), List.of(), List.of());
        set(2, seen);
        set(3, seen);
        assertEquals(List.of(FAILED), ask(start(3)));
    }

    @Test
    void anAddressIsDownOnlyIfNoNodeServesIt() {
        set(1, new NodeHealth(List.of(), List.of(), List.of(), List.of("192.0.2.8", "192.0.2.9")));
        set(2, new NodeHealth(List.of(), List.of(), List.of("192.0.2.8"), List.of("192.0.2.9")));
        assertEquals(List.of("CRITICAL address_down 192.0.2.9"), summary(ask(start(3))));
    }

    @Test
    void aSilentNodeIsAFaultAndAnOlderOneIsANote() {
        states.put(2, new CompletableFuture<>());
        assertEquals(List.of("WARNING no_report", "NOTE not_reporting"), summary(ask(start(2))));
    }

    @Test
    void boundsAReportAndKeepsItsMostUrgentProblem() {
        List<Problem> many = new ArrayList<>(
                Collections.nCopies(500, new Problem(Severity.WARNING, "long", "", "x".repeat(5000), "")));
        many.add(FAILED);
        set(2, own(many));
        List<Problem> problems = ask(start(3));
        assertEquals(
                List.of("CRITICAL application_down db", "WARNING long", "WARNING more_problems"), summary(problems));
        assertTrue(problems.get(1).message().length() < 2 * NodeHealth.MAX_TEXT_LENGTH);
    }

    /** Joins node 3 as a node of 0.8.0, which responds to each query of its format with these bytes. */
    private CpgSession joinPreviousRelease(byte[] report, List<ByteBuffer> responses) {
        InternalGroupListener listener = (sender, message) -> {
            Decoder in = new Decoder(message);
            int type = in.getUnsignedByte();
            int askerId = in.getInt();
            long number = in.getLong();
            if (type == 1 && sender.nodeId() != 3) {
                Encoder response = new Encoder().putByte(2).putInt(sender.nodeId());
                var _ = group.sessions(3)
                        .get(0)
                        .multicast(response.putLong(number).putRaw(report).toBuffer());
            } else if (type == 2 && askerId == 3 && number == 77) {
                responses.add(in.rest());
            }
        };
        CpgSession session = group.cpg(3).join("carousel.health", listener);
        group.settle();
        return session;
    }

    private static byte[] encode(NodeHealth health) {
        Encoder out = new Encoder();
        health.writeTo(out);
        return out.toArray();
    }

    @Test
    void exchangesReportsWithThePreviousRelease() {
        HealthGroup asker = start(2);
        List<ByteBuffer> responses = new ArrayList<>();
        CpgSession previous = joinPreviousRelease(encode(own(List.of(FAILED))), responses);
        List<Integer> senders = new ArrayList<>();
        group.onSend((sender, _) -> senders.add(sender.nodeId()));
        assertEquals("c (id 3): Failed.", ask(asker).get(0).message());
        assertEquals(List.of(1, 1, 2, 3), senders.stream().sorted().toList(), "each node responds once");

        var _ = previous.multicast(
                new Encoder().putByte(1).putInt(3).putLong(77).toBuffer());
        group.settle();
        assertEquals(Collections.nCopies(2, ByteBuffer.wrap(encode(HEALTHY))), responses);
    }

    @Test
    void aTruncatedResponseDoesNotCountAsHealth() {
        byte[] report = encode(own(List.of(FAILED)));
        for (int length = 0; length < report.length; length++) {
            group = new SimulatedGroup(length, 3);
            HealthGroup asker = start(2);
            var _ = joinPreviousRelease(Arrays.copyOf(report, length), new ArrayList<>());
            assertEquals(List.of("WARNING no_report"), summary(ask(asker)), length + " bytes");
        }
    }

    @Test
    void tellsANodeThatLeftTheGroupFromTheLossOfItsOwnSession() {
        HealthGroup asker = start(3);
        group.kill(3);
        group.settle();
        group.endSessions(1, "it fell behind");
        group.settle();
        assertTrue(asker.hasLeftOnlyTheGroup(3, List.of()));
        assertFalse(asker.hasLeftOnlyTheGroup(2, List.of()));
    }

    /** The invariant: while a member of the ring has a problem, the list names that member, whenever it is read. */
    @Test
    void neverOmitsAFaultyMemberSilently() {
        set(3, own(List.of(FAILED)));
        for (long seed = 0; seed < Seeds.count(200); seed++) {
            Random random = new Random(seed);
            group = new SimulatedGroup(seed, 3);
            HealthGroup asker = start(3);
            try (HealthGroup.Query query = asker.ask()) {
                for (int step = 0; step < 40; step++) {
                    group.stepWithRandomPartitions(random);
                    if (random.nextInt(20) == 0) {
                        group.endSessions(1 + random.nextInt(3), "it fell behind");
                    }
                    assertFalse(
                            group.ring(1).contains(3)
                                    && merge(query).stream()
                                            .noneMatch(
                                                    problem -> problem.nodeIds().contains(3)),
                            "seed " + seed);
                }
            }
            group.heal();
            group.settle();
            while (!rejoins.isEmpty()) {
                Objects.requireNonNull(rejoins.poll()).run();
                group.settle();
            }
            assertEquals(List.of("CRITICAL application_down db"), summary(ask(asker)), "seed " + seed);
        }
    }

    @Test
    void namesTheSectionsInWhichFilesDifferButNotTheirOrderOrAWitness() {
        SortedMap<String, String> first = new TreeMap<>(Map.of(
                "nodelist.node.0.name", "a",
                "nodelist.node.1.name", "b",
                "totem.keyfile", "/a",
                "sam.application.0.singleton", "yes",
                "sam.application.0.command", "old"));
        SortedMap<String, String> second = new TreeMap<>(first);
        second.putAll(Map.of("nodelist.node.0.name", "b", "nodelist.node.1.name", "a", "totem.keyfile", "/b"));
        set(1, HEALTHY.withDigests(SectionDigests.of(first, false)));
        set(2, HEALTHY.withDigests(SectionDigests.of(second, false)));
        set(3, HEALTHY.withDigests(SectionDigests.of(first.headMap("sam"), true)));
        HealthGroup asker = start(3);
        assertEquals(List.of(), ask(asker));

        second.putAll(Map.of("sam.application.0.command", "new", "logging.debug", "on"));
        set(2, HEALTHY.withDigests(SectionDigests.of(second, false)));
        assertEquals(
                List.of(
                        "NOTE The nodes' corosync.conf differs in the section logging. One version is on a, c. Another is on b.",
                        "WARNING The nodes' corosync.conf differs in the singletons of the section sam. One version is on a."
                                + " Another is on b."),
                ask(asker).stream()
                        .map(problem -> problem.severity() + " " + problem.message())
                        .toList());
    }
}
