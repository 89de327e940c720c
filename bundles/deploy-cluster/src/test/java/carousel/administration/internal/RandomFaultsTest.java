package carousel.administration.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.common.group.PeerReply;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

/** Changes bundles and settings while the network partitions, sessions end and nodes crash at random steps. */
@Tag("long")
class RandomFaultsTest extends ThreeNodes {
    private static final int ROUNDS = 6;
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private final Set<Integer> crashed = ConcurrentHashMap.newKeySet();

    // Guarded by this.
    private int faultsLeft;
    private int meanSteps = 1;

    @RepeatedTest(30)
    void nodesConvergeToTheReportedOutcome() throws Exception {
        beforeStep = this::maybeInjectFault;
        String version = "";
        String setting = "null";
        for (int round = 1; round <= ROUNDS; round++) {
            String next = "v" + round;
            Initiator initiator = node(1 + nextInt(3)).initiator;
            boolean deploys = nextInt(3) > 0;
            Set<String> allowed = new HashSet<>(Set.of(deploys ? version : setting));
            allowFaults(1 + nextInt(4), deploys ? 10 + nextInt(250) : 5 + nextInt(40));
            try {
                ChangeOutcome outcome = deploys
                        ? initiator.deploy(new BundleFile("orders", next, UTF_8.encode(next)), member -> {})
                        : initiator.set("all", "orders", Map.of("a", next));
                if (outcome.isAdopted()) {
                    allowed = Set.of(next);
                }
            } catch (AdministrationException e) {
                if (e.reason().contains("may or may not")) {
                    allowed.add(next);
                }
            }

            // The nodes catch up under further faults, and then without them.
            allowFaults(nextInt(4), 10 + nextInt(100));
            repair();
            await(List.of(true, true, true), node -> agreesWithItsRing(node));
            allowFaults(0, 1);
            repair();
            awaitQuiet();

            version = deploys ? deployedVersion(node(1)) : version;
            setting = deploys ? setting : setting(node(1));
            assertTrue(allowed.contains(deploys ? version : setting), "round " + round + ": expected " + allowed);
            await(Collections.nCopies(3, version + " " + setting), node -> node.version() + " " + setting(node));
        }
        assertTrue(node(1).initiator
                .deploy(new BundleFile("orders", "last", UTF_8.encode("last")), member -> {})
                .isAdopted());
    }

    private synchronized int nextInt(int bound) {
        return random.nextInt(bound);
    }

    private synchronized void allowFaults(int count, int steps) {
        faultsLeft = count;
        meanSteps = steps;
    }

    private synchronized void maybeInjectFault() {
        if (faultsLeft == 0 || random.nextInt(meanSteps) > 0) {
            return;
        }
        faultsLeft--;
        meanSteps = 1 + meanSteps / 3; // Faults come in bursts.
        int id = 1 + random.nextInt(3);
        switch (random.nextInt(8)) {
            case 0 -> group.endSessions(id, "it fell behind");
            case 1 -> {
                if (crashed.add(id)) {
                    group.crash(id);
                    node(id).peers.close();
                }
            }
            case 2 -> group.change(List.of(Set.of(1), Set.of(2), Set.of(3, 4, 5)));
            case 3, 4 -> group.heal();
            default -> isolate(id);
        }
    }

    private synchronized void repair() throws AdministrationException {
        for (int id : crashed) {
            node(id).close();
            group.restart(id);
            start(id, FakeNode.KEY);
        }
        crashed.clear();
        group.heal();
    }

    /** Returns whether a node has the catalogue of each node in its ring, and runs a bundle that any of them runs. */
    private boolean agreesWithItsRing(FakeNode node) {
        int id = NODES.stream()
                .filter(each -> node(each).equals(node))
                .findFirst()
                .orElseThrow();
        return group.ring(id).stream()
                .filter(NODES::contains)
                .map(this::node)
                .allMatch(other ->
                        entries(other).equals(entries(node)) && other.version().equals(node.version()));
    }

    /** Waits until all nodes have rejoined, have handled all earlier messages, and have equal catalogues. */
    private void awaitQuiet() throws InterruptedException {
        await(List.of(true, true, true), node -> {
            try {
                return node.initiator.nodes().size() == 3
                        && isUndisturbed(node)
                        && entries(node).equals(entries(node(1)));
            } catch (AdministrationException notJoinedYet) {
                return false;
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    private static boolean isUndisturbed(FakeNode node) throws InterruptedException {
        Map<GroupMember, PeerReply> replies =
                node.peers.request(node.peers.all(), new PeerRequest.Latest(), Duration.ofSeconds(30));
        return replies.size() == 3 && replies.values().stream().allMatch(PeerReply::isDone);
    }

    private static List<CatalogueEntry> entries(FakeNode node) {
        return node.participant.catalogue().entries();
    }

    private static String deployedVersion(FakeNode node) {
        return node.participant
                .catalogue()
                .bundle("orders")
                .map(CatalogueEntry.Deployed::version)
                .orElse("");
    }

    private static String setting(FakeNode node) {
        return String.valueOf(node.participant
                .catalogue()
                .configurations(List.of("all"))
                .getOrDefault("orders", Map.of())
                .get("a"));
    }
}
