package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.admin.Administration;
import carousel.blocks.admin.Administration.HeldLock;
import carousel.blocks.admin.Administration.Member;
import carousel.blocks.internal.admin.GroupAdministration;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.blocks.internal.host.NodeList;
import carousel.itest.doubles.SimulatedGroup;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the members and locks as an operator sees them. {@link BackupRestoreTest} covers the rest. */
class AdministrationTest {
    private final SimulatedCoordinators cluster = new SimulatedCoordinators(1);

    private GroupAdministration administration(int node) {
        return (GroupAdministration) cluster.node(node).administration();
    }

    @Test
    void forcedReleaseEndsOnlyTheGrantWithThatToken() {
        LockHandle first = cluster.await(cluster.node(3).lock("jobs").acquireAsync());
        CompletableFuture<Void> lost = first.lost();
        CompletableFuture<LockHandle> next = cluster.node(2).lock("jobs").acquireAsync();
        cluster.settle();
        long token = first.fencingToken();
        assertEquals(
                List.of(new HeldLock("jobs", false, 3, token, 1)),
                administration(1).localLocks());
        assertFalse(cluster.await(administration(1).forceReleaseAsync("jobs", token + 1)));
        assertFalse(cluster.await(administration(1).forceReleaseAsync("other", token)));
        assertTrue(first.isHeld());

        assertTrue(cluster.await(administration(1).forceReleaseAsync("jobs", token)));
        assertTrue(!first.isHeld() && lost.isDone() && !lost.isCancelled());
        assertEquals(1, cluster.node(3).status().lostLocks());
        LockHandle second = cluster.await(next);
        assertTrue(second.fencingToken() > token);
        assertFalse(cluster.await(administration(1).forceReleaseAsync("jobs", token)));
        cluster.await(first.releaseAsync());
        assertTrue(second.isHeld());
    }

    @Test
    void forcedReleaseRevokesALeaderWhichThenStandsAgain() {
        List<String> events = new ArrayList<>();
        cluster.node(2).leaderElection("jobs").join(new LeaderListener() {
            @Override
            public void elected(LockHandle leadership) {
                events.add("elected");
            }

            @Override
            public void revoked(LockHandle leadership) {
                events.add("revoked");
            }
        });
        cluster.settle();
        LockHandle namesake = cluster.await(cluster.node(2).lock("jobs").acquireAsync());
        HeldLock election = administration(1).localLocks().get(1);
        assertTrue(election.election());
        assertTrue(cluster.await(administration(1).forceReleaseAsync("jobs", election.fencingToken())));
        assertEquals(List.of("elected", "revoked", "elected"), events);
        assertTrue(namesake.isHeld());
    }

    @Test
    void minorityListsItsLastKnownLocksButCannotReleaseThem() {
        long token = cluster.await(cluster.node(1).lock("jobs").acquireAsync()).fencingToken();
        cluster.isolateNodeThree();
        assertEquals(
                List.of(new HeldLock("jobs", false, 1, token, 0)),
                administration(3).locks());
        cluster.failure(NotAppliedException.class, administration(3).forceReleaseAsync("jobs", token));
    }

    @Test
    void membersCombineVotersReachableMembersAndAddresses() {
        List<String> calls = new ArrayList<>();
        cluster.open(4, builder -> builder, null);
        HostedCoordinator.of(cluster.node(4)).setNodeList(new NodeList() {
            @Override
            public SortedMap<Integer, List<String>> addresses() {
                return new TreeMap<>(Map.of(1, List.of("10.0.0.1"), -1, List.of("10.0.0.9")));
            }

            @Override
            public void addMember(int nodeId, List<String> addresses) {
                calls.add("add " + nodeId + " " + addresses);
            }

            @Override
            public void removeMember(int nodeId) {
                calls.add("remove " + nodeId);
            }
        });
        cluster.settle();
        cluster.isolateNodeThree();
        cluster.await(cluster.map(4).putAsync("a", "1"));
        List<Member> members = administration(4).members();
        boolean isOneLeader = members.get(0).leader();
        assertEquals(
                List.of(
                        new Member(1, List.of("10.0.0.1"), true, true, isOneLeader),
                        new Member(2, List.of(), true, true, !isOneLeader),
                        new Member(3, List.of(), true, false, false),
                        new Member(4, List.of(), false, true, false),
                        new Member(-1, List.of("10.0.0.9"), false, false, false)),
                members);

        administration(4).addMember(5, List.of("10.0.0.5"));
        administration(4).removeMember(3);
        assertEquals(List.of("add 5 [10.0.0.5]", "remove 3"), calls);
        assertThrows(IllegalArgumentException.class, () -> administration(4).removeMember(0));
        assertThrows(IllegalArgumentException.class, () -> administration(1).addMember(5, List.of("10.0.0.5")));
    }

    @Test
    void blockingMethodsWorkWhileTheApplicationsExecutorIsBlocked(@TempDir Path directory) throws Exception {
        SimulatedGroup ring = new SimulatedGroup(1, 2);
        ExecutorService driver = Executors.newSingleThreadExecutor();
        ring.runOn(driver);
        try (Coordinator one = Coordinator.builder(ring.cpg(1))
                        .inMemory()
                        .voters(1)
                        .executor(task -> {})
                        .open();
                Coordinator two = Coordinator.builder(ring.cpg(2)).inMemory().open()) {
            Administration administration = one.administration();
            DistributedMap<String> map = one.map("map", Codec.STRING);
            assertTrue(one.transaction().put(map, "a", "saved").commit(), "waits until the member has joined");
            two.awaitAvailable(Duration.ofSeconds(60));
            assertEquals(2, two.administration().nodeId());
            administration.addMember(2, List.of());
            assertEquals(List.of(1, 2), administration.status().voters());

            LockHandle held = two.lock("jobs").acquire();
            assertTrue(administration.forceRelease(
                    "jobs", administration.locks().get(0).fencingToken()));
            held.lost().get();

            Path file = directory.resolve("backup");
            assertEquals(1, administration.backup(file).entries());
            assertThrows(FileAlreadyExistsException.class, () -> administration.backup(file));
            map.put("a", "changed");
            assertThrows(IOException.class, () -> administration.restore(directory));
            assertEquals(1, administration.restore(file).entries());
            assertEquals(Optional.of("saved"), map.getLocal("a"));

            administration.removeMember(2);
            assertEquals(List.of(1), administration.status().voters());
        } finally {
            ring.runOn(task -> {});
            driver.shutdown();
        }
    }
}
