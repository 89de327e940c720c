package carousel.itests.security;

import static carousel.itests.security.TrustCluster.Actor.CONSOLE_VIEWER;
import static carousel.itests.security.TrustCluster.Actor.RING_MEMBER;
import static carousel.itests.security.TrustCluster.Actor.SATELLITE;
import static carousel.itests.security.TrustCluster.Actor.UIDGID_USER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.traffic.RawMember;
import carousel.itests.security.RightsTable.Denial;
import carousel.itests.security.TrustCluster.Actor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Tries every action that the table of rights in {@code docs/reference/access.md} denies. */
class SecurityModelIT {
    private static final String BALANCERS = "maglev";
    private static final String PARENTS = "carousel/satellites";
    private static final String CONSOLES = "carousel.consoles";
    private static final String SUPERVISORS = "carousel.sam";
    private static final String STOP_NODE = "{\"kind\": \"STOP_NODE\", \"node\": 2, \"subject\": \"\"}";
    private static final String STOP_ORDER = "{\"act\": " + STOP_NODE + ", \"forecast\": {\"title\": \"\"}}";

    private interface Check {
        void assertDenied(Actor actor) throws Exception;
    }

    private static final Map<Denial, Check> CHECKS = new HashMap<>();

    static {
        Actor[] clients = {RING_MEMBER, SATELLITE, UIDGID_USER};
        check("Read other cmap keys or statistics", SecurityModelIT::readOtherKeys, SATELLITE);
        check("Write other cmap keys", SecurityModelIT::writeOtherKeys, SATELLITE);
        check("Set a log file or a recovery action", SecurityModelIT::writeFileAndRecoveryKeys, SATELLITE);
        check("Write a read-only cmap key", SecurityModelIT::writeReadOnlyKeys, SATELLITE, UIDGID_USER);
        check("Change votes", SecurityModelIT::changeVotes, SATELLITE);
        check("Stop or reload the node", SecurityModelIT::stopOrReload, SATELLITE, CONSOLE_VIEWER);
        check("Choose the load balancer's hook", SecurityModelIT::chooseHook, clients);
        check("Send state to an internal group", SecurityModelIT::sendState, clients);
        check("Stall an internal group by silence", SecurityModelIT::staySilent, clients);
        check("Read an internal group", SecurityModelIT::readInternalGroup, SATELLITE, UIDGID_USER);
        check("Run console actions", SecurityModelIT::runConsoleAction, Actor.values());
        check("Request logs or an incident archive", SecurityModelIT::requestLogs, Actor.values());
        check("Run administration commands", SecurityModelIT::administer, clients);
        check("Open the shell or the state directory", SecurityModelIT::openStateDirectory, UIDGID_USER);
    }

    @TempDir
    static Path directory;

    private static TrustCluster cluster;
    private static int addedBackends;

    private static void check(String action, Check check, Actor... actors) {
        Stream.of(actors).forEach(actor -> CHECKS.put(new Denial(action, actor.column), check));
    }

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        cluster = new TrustCluster(directory);
        cluster.complete();
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void tableAndChecksListTheSameDenials() throws IOException {
        assertEquals(CHECKS.keySet(), Set.copyOf(RightsTable.denials()));
    }

    @TestFactory
    Stream<DynamicTest> eachDenialIsEnforced() throws IOException {
        return RightsTable.denials().stream()
                .map(denial -> DynamicTest.dynamicTest(denial.toString(), () -> {
                    Check check = CHECKS.get(denial);
                    assertNotNull(check, "No check for the denial \"" + denial + "\". Add one to this class.");
                    check.assertDenied(Stream.of(Actor.values())
                            .filter(actor -> actor.column.equals(denial.actor()))
                            .findFirst()
                            .orElseThrow());
                }));
    }

    @Test
    void reloadTakesTheHookFromTheNodesOwnFile() throws Exception {
        cluster.replaceHook("reloaded");
        Await.until("the new hook has run", () -> cluster.hasRun("reloaded"));
    }

    // ---- cmap, votes and cfg

    private static String shell(String line) throws IOException {
        return cluster.node().shell(line);
    }

    private static void assertAccessDenied(Actor actor, String... arguments) throws Exception {
        ProgramRun run = cluster.run(
                actor,
                Stream.concat(Stream.of("corosync-cmapctl"), Stream.of(arguments))
                        .toArray(String[]::new));
        assertTrue(run.toString().contains("CS_ERR_ACCESS"), () -> List.of(arguments) + ": " + run);
    }

    private static void readOtherKeys(Actor actor) throws Exception {
        shell("cmapctl -s sam.application.0.environment.PASSWORD str confidential");
        assertAccessDenied(actor, "-g", "sam.application.0.environment.PASSWORD");
        assertAccessDenied(actor, "-g", "maglev.hash_key");
        assertAccessDenied(actor, "-m", "stats", "-g", "stats.srp.orf_token_rx");
        String listing = cluster.run(actor, "corosync-cmapctl").output();
        assertTrue(listing.contains("totem.cluster_name"), listing);
        assertFalse(listing.contains("confidential") || listing.contains("maglev."), listing);
    }

    private static void writeOtherKeys(Actor actor) throws Exception {
        for (String key : List.of("totem.token", "uidgid.uid.65534", "maglev.mtu", "satellite.1002.state")) {
            assertAccessDenied(actor, "-s", key, "u32", "1280");
        }
        assertAccessDenied(actor, "-d", "maglev.vip.web.addr");
        ProgramRun own = cluster.run(actor, "corosync-cmapctl", "-s", "satellite.1001.state", "str", "well");
        assertEquals(0, own.status(), own::toString);
    }

    private static void writeFileAndRecoveryKeys(Actor actor) throws Exception {
        assertAccessDenied(
                actor,
                "-s",
                "logging.logfile",
                "str",
                directory.resolve("foreign.log").toString());
        assertAccessDenied(actor, "-s", "logging.to_logfile", "str", "yes");
        assertAccessDenied(actor, "-s", "resources.process.1.recovery", "str", "none");
    }

    private static void writeReadOnlyKeys(Actor actor) throws Exception {
        for (String key : List.of("totem.keyfile", "nodelist.node.0.name", "system.state_dir")) {
            assertAccessDenied(actor, "-s", key, "str", "foreign");
        }
    }

    private static void changeVotes(Actor actor) throws Exception {
        String before = shell("quorumtool -l");
        assertAccessDenied(actor, "-s", "quorum.expected_votes", "u32", "3");
        assertNotEquals(0, cluster.run(actor, "corosync-quorumtool", "-e", "3").status());
        assertNotEquals(
                0,
                cluster.run(actor, "corosync-quorumtool", "-v", "3", "-n", "2").status());
        assertEquals(before, shell("quorumtool -l"));
    }

    private static void stopOrReload(Actor actor) throws Exception {
        long reloads = count("Config reload requested");
        if (actor == CONSOLE_VIEWER) {
            assertForbidden("/api/act", STOP_ORDER);
            assertForbidden("/api/act", STOP_ORDER.replace("STOP_NODE", "RELOAD"));
        } else {
            assertNotEquals(0, cluster.run(actor, "corosync-cfgtool", "-k", "2").status());
            cluster.run(actor, "corosync-cfgtool", "-R"); // reloads the satellite only
        }
        changeBalancerLocally();
        assertEquals(reloads, count("Config reload requested"));
    }

    private static long count(String logText) throws IOException {
        String log = cluster.log();
        assertTrue(log.contains("Satellite 1001 (edge) is here"), "the log must show the node's info messages");
        return log.lines().filter(line -> line.contains(logText)).count();
    }

    // ---- internal groups

    /** Concatenates message fields: bytes, big-endian numbers, and strings that are preceded by their length. */
    private static byte[] message(Object... fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Object field : fields) {
            switch (field) {
                case Byte value -> bytes.write(value);
                case Integer value ->
                    bytes.writeBytes(
                            ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
                case Long value ->
                    bytes.writeBytes(
                            ByteBuffer.allocate(Long.BYTES).putLong(value).array());
                case String value -> bytes.writeBytes(message(value.length(), value.getBytes(UTF_8)));
                default -> bytes.writeBytes((byte[]) field);
            }
        }
        return bytes.toByteArray();
    }

    /**
     * Changes the load balancer on the node and waits for the effect. The change passes through the ring, so afterwards
     * the node has handled all messages that were delivered before.
     */
    private static void changeBalancerLocally() throws Exception {
        String backend = "10.77.1." + ++addedBackends;
        shell("cmapctl -s maglev.pool.web.backend." + backend + ".weight u32 1");
        Await.untilAsserted("the balancer has the backend " + backend, () -> {
            String state = shell("carousel:maglev");
            assertTrue(state.matches("(?s).*" + backend + "\\s.*"), state);
        });
    }

    /** Sends a newer state and a change with this key, each of which a balancer would accept from another one. */
    private static void sendBalancerKey(Actor actor, String key, String value) throws Exception {
        try (RawMember member = cluster.join(actor, BALANCERS)) {
            Await.until(
                    "the balancer has sent its view", () -> !member.received().isEmpty());
            int view = member.received().get(0).getInt(2);
            member.send(message((byte) 1, (byte) 1, view, 0L, Long.MAX_VALUE / 2, 0L, 1, key, value, 0, 0, (byte) 0));
            member.send(message((byte) 1, (byte) 2, view, 1, key, (byte) 1, value));
            changeBalancerLocally();
        }
        String keys = shell("cmapctl maglev.");
        assertTrue(keys.contains("maglev.vip.web.addr"), keys);
        assertFalse(keys.contains("maglev." + key + " (str) = " + value), keys);
    }

    private static void chooseHook(Actor actor) throws Exception {
        String hook = cluster.hook("foreign").toString();
        if (actor != RING_MEMBER) { // which has no access to the node's cmap
            assertAccessDenied(actor, "-s", "maglev.hook", "str", hook);
        }
        sendBalancerKey(actor, "hook", hook);
        assertFalse(cluster.hasRun("foreign"));
    }

    private static void sendState(Actor actor) throws Exception {
        sendBalancerKey(actor, "mtu", "1280");
        long losses = count("Satellite 1001 (edge) disconnected");
        try (RawMember member = cluster.join(actor, PARENTS)) {
            member.send(message((byte) 0, 0, TrustCluster.SATELLITE_ID)); // "I am the parent of 1001"
            member.send(message((byte) 5, TrustCluster.NODE)); // "node 2 gives its satellites away"
            changeBalancerLocally();
            assertEquals("1001 (edge) parent 2", shell("carousel:satellites"));
        }
        assertEquals(losses, count("Satellite 1001 (edge) disconnected"));
        try (RawMember member = cluster.join(actor, SUPERVISORS)) {
            long forgedToken = 1L << 61;
            member.send(message((byte) 1, forgedToken, (byte) 0, 0)); // a report without applications
            changeBalancerLocally();
            assertTrue(restartSingleton() < forgedToken);
        }
    }

    /** Returns the fencing token of the new instance, which starts only when all participants have acknowledged it. */
    private static long restartSingleton() throws Exception {
        Await.until("the singleton runs", () -> fencingToken() > 0);
        long before = fencingToken();
        shell("carousel:sam restart web");
        Await.until("the singleton has restarted", () -> fencingToken() > before);
        return fencingToken();
    }

    private static long fencingToken() throws IOException {
        Matcher token = Pattern.compile("\"fencing_token\": (\\d+)").matcher(shell("carousel:sam --json"));
        return token.find() ? Long.parseLong(token.group(1)) : 0;
    }

    /** A parent that waits for a member plans no drain, so it would not find that it is the only parent. */
    private static void staySilent(Actor actor) throws Exception {
        List<RawMember> members = new ArrayList<>();
        try {
            members.add(cluster.join(actor, BALANCERS));
            members.add(cluster.join(actor, PARENTS));
            members.add(cluster.join(actor, SUPERVISORS));
            changeBalancerLocally();
            restartSingleton();
            IOException drain = assertThrows(IOException.class, () -> shell("carousel:satellites drain 2"));
            assertTrue(drain.toString().contains("no other parent accepts satellites"), drain::toString);
            shell("carousel:satellites resume 2");
            cluster.awaitSatellite();
            changeBalancerLocally();
        } finally {
            members.forEach(RawMember::close);
        }
    }

    private static void readInternalGroup(Actor actor) throws Exception {
        try (RawMember member = cluster.join(actor, BALANCERS)) {
            changeBalancerLocally();
            member.send(message("end"));
            for (ByteBuffer message : member.received()) {
                String text = UTF_8.decode(message).toString();
                assertFalse(text.contains("pool.web") || text.contains("hash_key"), text);
            }
        }
    }

    // ---- console, administration and shell

    private static void assertForbidden(String path, String body) throws Exception {
        String response = cluster.postAsViewer(path, body);
        assertTrue(response.startsWith("HTTP/1.1 403"), response);
    }

    /** Requests the public key of the node's console. Every call begins so, and the console answers every peer. */
    private static void assertConsoleIgnores(Actor actor) throws Exception {
        // Only a daemon's client would see the answer.
        try (RawMember witness = cluster.join(RING_MEMBER, CONSOLES);
                RawMember member = cluster.join(actor, CONSOLES)) {
            member.send(peerRequest((byte) 0));
            changeBalancerLocally();
            witness.send(message("end"));
            assertEquals(2, witness.received().size(), "the call and the end, but no answer");
        }
    }

    private static void runConsoleAction(Actor actor) throws Exception {
        if (actor == CONSOLE_VIEWER) {
            assertForbidden("/api/forecast", STOP_NODE);
            assertForbidden("/api/act", STOP_ORDER.replace("STOP_NODE", "STOP_BUNDLE"));
        } else {
            assertConsoleIgnores(actor);
        }
    }

    private static void requestLogs(Actor actor) throws Exception {
        if (actor == CONSOLE_VIEWER) {
            assertTrue(cluster.postAsViewer("/api/details", "2").startsWith("HTTP/1.1 200"), "a viewer may look");
            assertForbidden("/api/incident", "{}");
        } else {
            assertConsoleIgnores(actor);
        }
    }

    /** Returns an unencrypted request to the node's service. */
    private static byte[] peerRequest(Object... fields) {
        byte[] receivers = message(TrustCluster.NODE, (int) cluster.node().pid() + (1 << 30));
        byte[] request = message(3, receivers.length, receivers, message(fields));
        return message(1L, 1L, request.length, request);
    }

    private static void administer(Actor actor) throws Exception {
        try (RawMember member = cluster.join(actor, "carousel.administration")) {
            member.send(peerRequest("run", 1L, "cmapctl -s test.administered u8 1", 10));
            shell("on " + TrustCluster.NODE + " 'cmapctl -s test.allowed u8 1'");
        }
        assertEquals("test.allowed (u8) = 1", shell("cmapctl test."));
        assertEquals(0, count("does not have this node's key"), "the message must not even reach the service");
    }

    private static void openStateDirectory(Actor actor) throws Exception {
        ProgramRun home = cluster.run(actor, "ls", "node2");
        assertTrue(home.output().contains("state"), home::toString);
        for (String path : List.of("node2/state/shell.address", "node2/etc/administration.key")) {
            ProgramRun read = cluster.run(actor, "env", "LC_ALL=C", "cat", path);
            assertTrue(read.errors().contains("Permission denied"), read::toString);
        }
    }
}
