package carousel.shell.internal.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.VoterGroup;
import carousel.api.internal.diagnosis.Problem;
import carousel.itest.doubles.Reports;
import carousel.shell.internal.support.TestShell;
import carousel.text.command.Caller;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the command against a stand-in for the bean. {@code SatelliteLocksIT} runs it against the real one. */
public class CoordinatorCommandTest {
    private static final long TOKEN = Long.MAX_VALUE - 2;

    private final TestShell shell = new TestShell(List.of());
    private final CoordinatorCommand command = new CoordinatorCommand();
    private final List<ObjectName> names = new ArrayList<>();
    private final List<String> calls = new ArrayList<>();

    public record Status(
            String state,
            String reason,
            String conflict,
            List<Long> voters,
            List<Long> reachableVoters,
            long stateBytes,
            long maxStateBytes,
            int heldLocks,
            int waitingLockRequests,
            int pendingOperations,
            long completedOperations,
            long notAppliedOperations,
            long unknownOperations,
            long acquiredLocks,
            long lostLocks,
            long listenerFailures) {}

    public record Member(long nodeId, boolean voter, boolean reachable, boolean leader) {}

    public record HeldLock(String name, boolean election, long nodeId, long fencingToken, int waiting) {}

    public record Backup(String group, String created, long entries, long fileBytes) {}

    public interface FakeMXBean {
        long getNodeId();

        Status getStatus();

        List<Member> getMembers();

        List<HeldLock> listLocks();

        boolean forceRelease(String name, long fencingToken);

        void addMember(long nodeId, String addresses);

        void removeMember(long nodeId);

        Backup backup(String file) throws IOException;

        Backup restore(String file);

        void continueAfterLoss(long thisNodeId);

        void startEmpty(long thisNodeId);

        void forceRecovery(long thisNodeId);
    }

    private record Fake(String group, String state, List<String> calls) implements FakeMXBean {
        @Override
        public long getNodeId() {
            return 2;
        }

        @Override
        public Status getStatus() {
            return new Status(state, "Why.", "", List.of(1L, 2L), List.of(2L), 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
        }

        @Override
        public List<Member> getMembers() {
            return List.of(new Member(1, true, false, false), new Member(2, true, true, true));
        }

        @Override
        public List<HeldLock> listLocks() {
            return List.of(new HeldLock("a\nb", true, 1, TOKEN, 3));
        }

        @Override
        public boolean forceRelease(String name, long fencingToken) {
            calls.add("release " + name);
            return fencingToken == TOKEN;
        }

        @Override
        public void addMember(long nodeId, String addresses) {
            calls.add("add " + nodeId + " to " + group + addresses);
        }

        @Override
        public void removeMember(long nodeId) {
            throw new IllegalStateException("No majority.");
        }

        @Override
        public Backup backup(String file) throws IOException {
            if (file.equals("/old")) {
                throw new IOException("/old: File exists");
            }
            return new Backup(group, "1970-01-01T00:00:00Z", 5, 99);
        }

        @Override
        public Backup restore(String file) {
            calls.add("restore " + file);
            return new Backup(group, "1970-01-01T00:00:00Z", 5, 99);
        }

        @Override
        public void continueAfterLoss(long thisNodeId) {
            calls.add("continue " + thisNodeId);
        }

        @Override
        public void startEmpty(long thisNodeId) {
            calls.add("start empty " + thisNodeId);
        }

        @Override
        public void forceRecovery(long thisNodeId) {
            calls.add("recover " + thisNodeId);
        }
    }

    CoordinatorCommandTest() {
        shell.processor.addCommand("carousel", command, "coordinator");
        shell.session.put(Caller.DIRECTORY, "/caller");
    }

    private void open(String group, int index, String state) throws JMException {
        ObjectName name =
                new ObjectName("carousel:type=Coordinator,group=" + ObjectName.quote(group) + ",index=" + index);
        ManagementFactory.getPlatformMBeanServer().registerMBean(new Fake(group, state, calls), name);
        names.add(name);
    }

    @AfterEach
    void close() throws JMException {
        shell.close();
        for (ObjectName name : names) {
            ManagementFactory.getPlatformMBeanServer().unregisterMBean(name);
        }
    }

    private void assertOutputContains(String line, String expected) throws InterruptedException {
        String output = shell.run(line).output();
        assertTrue(output.contains(expected), output);
    }

    @Test
    void statusShowsAllCoordinatorsAndExitsWithTwoIfOneIsUnavailable() throws Exception {
        shell.fails("coordinator", 1, "No bundle on this node has opened a coordinator.");
        open("office", 1, "AVAILABLE");
        shell.prints("coordinator", """
                Group      office
                Node       2
                State      AVAILABLE
                Voters     1, 2
                Reachable  2
                Size       1 of 2 bytes
                """);
        open("shop", 1, "NO_MAJORITY");
        assertEquals(2, shell.run("coordinator status").status());
        assertOutputContains(
                "coordinator", "bytes\n\nGroup      shop\nNode       2\nState      NO_MAJORITY\nReason     Why.");
        assertOutputContains("coordinator --json", "\"reachable_voters\": [2], \"state_bytes\": 1");
        assertEquals(0, shell.run("coordinator --group office").status());
    }

    @Test
    void reportsUnavailableCoordinatorsAsProblems() throws Exception {
        open("office", 1, "AVAILABLE");
        open("office", 2, "JOINING");
        open("old", 1, "CLOSED");
        open("shop", 1, "FAILED");
        List<Problem> problems = Reports.problemsOf(new CoordinatorProblems());
        assertEquals(
                List.of("WARNING coordinator_down office 2", "CRITICAL coordinator_down shop"),
                problems.stream()
                        .map(problem -> problem.severity() + " " + problem.kind() + " " + problem.subject())
                        .toList());
        assertEquals(
                "The locks and maps of the group \"shop\" are unavailable (FAILED). Why.",
                problems.get(1).message());
    }

    @Test
    void reportsTheVotersOfAvailableCoordinators() throws Exception {
        open("office", 1, "AVAILABLE");
        open("shop", 1, "FAILED");
        assertEquals(
                List.of(new VoterGroup("office", 2, Set.of(2))),
                Reports.of(new CoordinatorProblems()).voterGroups());
    }

    @Test
    void listsMembersAndLocks() throws Exception {
        open("office", 1, "AVAILABLE");
        shell.prints("coordinator members", """
                NODE  VOTER  REACHABLE  LEADER
                   1  yes    no         no
                   2  yes    yes        yes
                """);
        assertOutputContains("coordinator members --json", "{\"node_id\": 1, \"voter\": true, \"reachable\": false");
        assertOutputContains("coordinator locks", "a\\x0ab  election     1  " + TOKEN);
        assertOutputContains("coordinator locks --json", "\"fencing_token\": \"" + TOKEN + "\"");
    }

    @Test
    void destructiveSubcommandsNeedForce() throws Exception {
        open("office", 1, "AVAILABLE");
        List<String> lines = List.of("release 007 " + TOKEN, "restore 'a b'", "continue", "start-empty", "recover");
        for (String line : lines) {
            TestShell.Outcome outcome = shell.run("coordinator " + line);
            assertTrue(outcome.status() == 1 && outcome.errors().endsWith("with --force to confirm."), line);
        }
        assertEquals(List.of(), calls);
        for (String line : lines) {
            assertEquals(0, shell.run("coordinator " + line + " --force").status(), line);
        }
        assertEquals(List.of("release 007", "restore /caller/a b", "continue 2", "start empty 2", "recover 2"), calls);
    }

    @Test
    void backupIsRelativeToTheCallersDirectory() throws Exception {
        open("office", 1, "AVAILABLE");
        shell.prints("coordinator backup new", "Wrote 5 entries to /caller/new.\n");
        assertOutputContains("coordinator backup /new --json", "\"file\": \"/new\"");
    }

    @Test
    void reportsBadArgumentsAndFailures() throws Exception {
        open("office", 1, "AVAILABLE");
        shell.fails("coordinator backup /old", 1, "/old: File exists");
        shell.fails("coordinator remove 1", 1, "No majority.");
        shell.fails("coordinator release jobs 5 --force", 1, "\"jobs\" has no holder with the token 5.");
        shell.fails("coordinator release jobs x --force", 1, "coordinator: invalid value \"x\" for TOKEN");
        shell.fails("coordinator add 4294967296", 1, "coordinator: invalid value \"4294967296\" for NODEID");
    }

    @Test
    void changeNeedsExactlyOneCoordinator() throws Exception {
        open("a,*\"", 1, "AVAILABLE");
        open("shop", 1, "AVAILABLE");
        open("shop", 2, "AVAILABLE");
        shell.fails("coordinator add 3", 1, "Several coordinators are open.");
        shell.fails("coordinator add 3 --group shop", 1, "Several coordinators are open.");
        shell.fails("coordinator add 3 --group '*'", 1, "No such coordinator is open.");
        shell.prints("coordinator add 3 --group shop --index 2", "Node 3 is a voter.\n");
        shell.prints("coordinator add 4294967295 --group 'a,*\"'", "Node 4294967295 is a voter.\n");
        assertEquals(List.of("add 3 to shop", "add 4294967295 to a,*\""), calls);
        assertEquals(List.of("a,*\"", "shop"), command.complete("COORDINATOR"));
    }
}
