package carousel.cluster.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.process.DaemonThreads;
import carousel.cluster.internal.command.InitialConfiguration;
import carousel.cluster.internal.net.AdmissionRequest;
import carousel.cluster.internal.net.JoinClient;
import carousel.cluster.internal.net.JoinToken;
import carousel.cluster.internal.net.TlsConnection;
import carousel.cluster.internal.protocol.Change;
import carousel.cluster.internal.protocol.ChangeCoordinator;
import carousel.cluster.internal.protocol.ChangeOptions;
import carousel.cluster.internal.protocol.Edits;
import carousel.cluster.internal.protocol.MemberReply;
import carousel.cluster.internal.protocol.MemberRequest;
import carousel.cluster.internal.protocol.SimulatedNodeRuntime;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.LocalDisk;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import carousel.common.certificate.NodeIdentity;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joins a member over TLS on the loopback interface. */
public class JoinListenerTest {
    private static final String ADDRESS = "127.0.0.1";
    private static final Duration LONG = Duration.ofMinutes(10);

    private SimulatedNodeRuntime host;
    private ManagedNode node;
    private Revision before;
    private int port;

    /** Returns a free port whose successor is free too. Both are below the range for outgoing connections. */
    public static int freePorts() throws IOException {
        for (int port = 20_000 + (int) (ProcessHandle.current().pid() % 5000) * 2; port < 32_000; port += 2) {
            try {
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress()).close();
                return port;
            } catch (BindException e) {
                // Try the next pair.
            }
        }
        throw new IOException("No port is free.");
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        port = freePorts();
        NodeIdentity identity = NodeIdentity.generate();
        NodeStore store = new NodeStore(new LocalDisk(), directory.resolve("corosync.conf"));
        before = Revision.first(
                InitialConfiguration.create("test", new UUID(0, 0), "a", List.of(ADDRESS)),
                Bytes.of("key"),
                new ClusterMember(1, identity.fingerprint(), ClusterMember.Role.VOTER),
                port);
        host = new SimulatedNodeRuntime(store, () -> Set.of(1));
        node = new ManagedNode(
                store,
                MemberState.initial(
                        new MemberState.Local(1, directory.resolve("key").toString(), new Bytes(identity.encode())),
                        before),
                host);
        node.start();
        node.awaitCatchUp(LONG);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Revision join(JoinToken token, String name, String address) throws ClusterException {
        try (JoinClient client = new JoinClient(ADDRESS, port, token, NodeIdentity.generate())) {
            assertEquals(
                    Bytes.EMPTY,
                    client.request(AdmissionRequest.Kind.PREVIEW, name, List.of(address), "", "tester")
                            .granted()
                            .key());
            return client.request(AdmissionRequest.Kind.JOIN, name, List.of(address), "", "tester")
                    .granted();
        }
    }

    private boolean isOpen() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port + 1)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private void awaitClosed() {
        assertTrue(NodeServices.poll(LONG, Duration.ofMillis(10), () -> !isOpen()));
    }

    @Test
    void listensOnlyWhileATokenIsValid() throws Exception {
        assertFalse(isOpen());
        JoinToken token = JoinToken.parse(" " + node.issueToken(LONG).text().toUpperCase(Locale.ROOT) + "\r\n");
        assertEquals(before.key(), join(token, "b", "127.0.0.2").key());
        awaitClosed();
        JoinToken brief = node.issueToken(Duration.ofMillis(200));
        awaitClosed();
        Failures.expect("may have expired or been used", () -> join(brief, "c", "127.0.0.3"));
    }

    @Test
    void badTokensAndDuplicatesChangeNothing() throws Exception {
        JoinToken token = node.issueToken(LONG);
        Failures.expect("malformed", () -> JoinToken.parse(token.text().substring(0, 70)));
        Failures.expect(
                "token is wrong",
                () -> join(new JoinToken(token.fingerprint(), new Bytes(new byte[16])), "b", "127.0.0.2"));
        Failures.expect(
                "did not issue this token",
                () -> join(new JoinToken("0".repeat(40), token.secret()), "b", "127.0.0.2"));
        Failures.expect("has expired", () -> join(node.issueToken(Duration.ZERO), "b", "127.0.0.2"));
        Failures.expect("already has a node named a", () -> join(token, "A", "127.0.0.2"));
        Failures.expect("already belongs to node a", () -> join(token, "b", ADDRESS));
        assertEquals(before, node.participant().committed());

        node.issueToken(LONG);
        Revision joined = join(token, "b", "127.0.0.2");
        Failures.expect("already been used", () -> join(token, "c", "127.0.0.3"));
        assertEquals(joined, node.participant().committed());
    }

    @Test
    void keysWithTheOldIdOfANodeApplyWhenItJoinsAgain() throws Exception {
        String sections = """
                maglev {
                    floating.db.priority.1: 2
                    floating.db.priority.%1$d: 0
                    floating.db.priority.22: 5
                    floating.db.preempt_nodes: 1 %1$d 22
                    tunnel {
                        %1$d: 10.99.0.2
                    }
                    tunnel6.2: fd00::2
                    tunnel6.4: fd00::4
                }
                satellites {
                    edge {
                        count: 2
                        nodeid: 1001
                        parents: %1$d
                    }
                }
                """;
        ConfigText written = ConfigText.parse(Bytes.of(sections.formatted(2)));
        join(node.issueToken(LONG), "b", "127.0.0.2");
        change(base -> base.with(base.text().withAppended(written, "maglev").withAppended(written, "satellites")));
        change(base -> Edits.remove(base, List.of("b"), 1));

        Revision withOther = join(node.issueToken(LONG), "c", "127.0.0.3");
        Revision rejoined = join(node.issueToken(LONG), "b", "127.0.0.4");

        assertEquals(List.of(1, 3, 4), rejoined.nodeIds());
        assertEquals(written.settings(), settingsOfServices(withOther));
        assertEquals(ConfigText.parse(Bytes.of(sections.formatted(4))).settings(), settingsOfServices(rejoined));
    }

    private void change(ChangeCoordinator.Edit edit) throws ClusterException {
        node.change(Change.of(edit, ChangeOptions.NONE, "tester", "edit"), line -> {}, line -> {});
    }

    private static Set<String> settingsOfServices(Revision revision) {
        return revision.text().settings().stream()
                .filter(setting -> setting.startsWith("maglev") || setting.startsWith("satellites"))
                .collect(Collectors.toSet());
    }

    @Test
    void secondOfTwoConcurrentJoinsWaitsForTheFirst() throws Exception {
        JoinToken first = node.issueToken(LONG);
        JoinToken second = node.issueToken(LONG);
        CountDownLatch isValidating = new CountDownLatch(1);
        CompletableFuture<Boolean> mayContinue = new CompletableFuture<>();
        host.duringValidation = () -> {
            isValidating.countDown();
            mayContinue.join();
        };
        FutureTask<Revision> running = new FutureTask<>(() -> join(first, "b", "127.0.0.2"));
        DaemonThreads.start("join", running);
        isValidating.await();
        Failures.expect("already been used", () -> join(first, "c", "127.0.0.3"));
        FutureTask<Revision> waiting = new FutureTask<>(() -> join(second, "c", "127.0.0.3"));
        DaemonThreads.start("second join", waiting);
        assertTrue(NodeServices.poll(
                LONG,
                Duration.ofMillis(10),
                () -> node.tokens().remainingMillis().isEmpty()));
        mayContinue.complete(true);
        assertEquals(List.of(1, 2), running.get().nodeIds());
        assertEquals(List.of(1, 2, 3), waiting.get().nodeIds());
    }

    @Test
    void nodesGetTheIdsThatTheyRequestInAnyOrder() throws Exception {
        assertEquals(List.of(1, 7), joinWithId("b", "127.0.0.2", 7).nodeIds());
        Failures.expect("already belongs to b", () -> joinWithId("c", "127.0.0.3", 7));
        Failures.expect("expected 1 to 65535", () -> joinWithId("c", "127.0.0.3", -1));
        assertEquals(List.of(1, 7, 4), joinWithId("c", "127.0.0.3", 4).nodeIds());
        assertEquals(List.of(1, 7, 4, 8), joinWithId("d", "127.0.0.4", 0).nodeIds());
    }

    private Revision joinWithId(String name, String address, int id) throws ClusterException {
        try (JoinClient client = new JoinClient(ADDRESS, port, node.issueToken(LONG), NodeIdentity.generate())) {
            return client.request(AdmissionRequest.Kind.JOIN, name, List.of(address), "", "tester", false, id)
                    .granted();
        }
    }

    @Test
    void memberPortRejectsEveryRequestOfANonMember() throws Exception {
        NodeIdentity other = NodeIdentity.generate();
        for (MemberRequest.Kind kind : MemberRequest.Kind.values()) {
            try (TlsConnection connection = TlsConnection.open(
                    ADDRESS, port, other, before.members().get(0).fingerprint())) {
                MemberRequest request = new MemberRequest(kind, 0, 1, before.numbered(2, 2), ChangeOptions.NONE);
                assertEquals(MemberReply.unknownSender(1), connection.exchange(request, MemberReply::read, LONG));
            }
        }
        assertEquals(before, node.participant().committed());
        assertFalse(host.isStopped);
    }

    @Test
    void lifetimeOfATokenFollowsTheWallClock() throws ClusterException {
        node.issueToken(LONG);
        long issuedMillis = System.currentTimeMillis();
        while (System.currentTimeMillis() <= issuedMillis) {
            Thread.onSpinWait();
        }

        assertTrue(node.tokens().remainingMillis().get(0) < LONG.toMillis());
    }
}
