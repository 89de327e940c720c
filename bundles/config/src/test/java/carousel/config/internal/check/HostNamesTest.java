package carousel.config.internal.check;

import static carousel.config.internal.Verdicts.HOST;
import static carousel.config.internal.Verdicts.node;
import static carousel.config.internal.Verdicts.nodelist;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.config.ConfigurationDraft;
import carousel.api.internal.os.HostNames;
import carousel.config.internal.CorosyncConfigurationReader;
import carousel.config.internal.ReaderFixture;
import carousel.config.internal.host.HostSystem;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Host names of the nodelist, with a resolver that changes, fails, or never answers. */
class HostNamesTest {
    private static final String ALONE = totem() + nodelist(node(HOST, 1, "ring0_addr: 10.0.0.1"));

    private static final String WITH_TWO =
            totem() + nodelist(node(HOST, 1, "ring0_addr: 10.0.0.1"), node("b", 2, "ring0_addr: two"));

    @TempDir
    Path directory;

    private ReaderFixture fixture;

    @BeforeEach
    void setUp() {
        fixture = new ReaderFixture(directory);
    }

    /** Plans a reload in the same steps as the node's event loop. */
    private ConfigurationDraft draft(ClusterConfiguration running, String text) throws IOException {
        Files.writeString(fixture.file(), text.replace(HOST, "here"));
        return fixture.reader().draft(running, null);
    }

    private static String addressOfTwo(ReloadPlan plan) {
        InetAddress address = plan.next().nodes().get(1).addresses().get(0);
        return AddressText.of(Objects.requireNonNull(address));
    }

    @Test
    void resolvesNamesSeparatelyFromPlanning() throws Exception {
        ClusterConfiguration running = fixture.read(ALONE);
        fixture.host.name("two", "10.0.0.2");
        ConfigurationDraft draft = draft(running, WITH_TWO);
        assertEquals(Optional.empty(), draft.plan(running));
        draft.lookUpNames().join();
        assertEquals("10.0.0.2", addressOfTwo(draft.plan(running).orElseThrow()));
    }

    @Test
    void resolvesNamesAgainAtEachRead() throws Exception {
        ClusterConfiguration running = fixture.read(ALONE);
        Files.writeString(fixture.file(), WITH_TWO.replace(HOST, "here"));
        CorosyncConfigurationReader reader = fixture.reader();
        assertEquals(
                Map.of(), reader.reread(running, null).next().nodes().get(1).addresses());
        fixture.host.name("two", "10.0.0.2");
        assertEquals("10.0.0.2", addressOfTwo(reader.reread(running, null)));
        fixture.host.name("two", "10.0.0.3");
        assertEquals("10.0.0.3", addressOfTwo(reader.reread(running, null)));
    }

    /** The file may change while names are being resolved. */
    @Test
    void draftKeepsContentAsRead() throws Exception {
        ClusterConfiguration running = fixture.read(ALONE);
        fixture.host.name("two", "10.0.0.2");
        Files.write(fixture.authkey(), ReaderFixture.key(200));
        ConfigurationDraft draft = draft(running, WITH_TWO.replace("version: 2", "version: 2\ncrypto_hash: sha1"));
        assertTrue(draft.plan(running).isEmpty());
        Files.writeString(fixture.file(), "");
        Files.write(fixture.authkey(), ReaderFixture.key(201));
        draft.lookUpNames().join();
        ReloadPlan plan = draft.plan(running).orElseThrow();
        assertEquals(2, plan.next().nodes().size());
        assertArrayEquals(
                ReaderFixture.key(200),
                Objects.requireNonNull(plan.next().knet().crypto()).key());
    }

    /** No node has the host name, so the local addresses are compared with the nodelist. */
    @Test
    void doesNotResolveAddressLiterals() throws Exception {
        fixture.host.local("127.0.0.1").local("10.0.0.2");
        String text = totem()
                + nodelist(
                        " node {\n nodeid: 1\n ring0_addr: 10.0.0.1\n }\n node {\n nodeid: 2\n ring0_addr: 10.0.0.2\n }\n");
        Files.writeString(fixture.file(), text);
        CorosyncConfigurationReader reader = fixture.reader(fixture.host.with(new EmptyResolver()));
        assertEquals(2, reader.read(fixture.file(), null).local().nodeId());
    }

    @Test
    void keyChangeKeepsResolvedAddresses() throws Exception {
        fixture.host.name("two", "10.0.0.2");
        ClusterConfiguration running = fixture.read(WITH_TWO);
        CorosyncConfigurationReader reader = fixture.reader(fixture.host.with(new EmptyResolver()));
        ReloadPlan plan = reader.draft(running, null, "totem.token", CmapValue.unsigned32(2000))
                .plan(running)
                .orElseThrow();
        assertEquals(2000, plan.next().totem().tokenMillis());
        assertEquals("10.0.0.2", addressOfTwo(plan));
    }

    private static String untracked(String text) {
        return text.replace("version: 2", "version: 2\ntrack_host_names: no");
    }

    @Test
    void startsWithoutAnotherNodesAddressButCheckRejectsItLikeCorosync() throws Exception {
        ClusterConfiguration running = fixture.read(WITH_TWO);
        assertEquals(Map.of(), running.nodes().get(1).addresses());
        assertEquals(Map.of(0, "two"), running.nodes().get(1).hostNames());
        assertTrue(running.warnings().get(0).startsWith("ring0_addr of node 2, two, has no address yet"));
        assertEquals(
                List.of(
                        "failed to parse node address 'two'",
                        "Corosync rejects this file, but a Carousel node would wait until 'two' has an address"),
                fixture.messages(assertThrows(
                        ConfigurationException.class, () -> fixture.reader().check(fixture.file(), null))));
    }

    @Test
    void rejectsNamesThatCannotBeTracked() {
        assertEquals(List.of("failed to parse node address 'two'"), fixture.problems(untracked(WITH_TWO)));
        assertEquals(
                List.of("failed to parse node address '10.0.0.300'"),
                fixture.problems(WITH_TWO.replace(": two", ": 10.0.0.300")));
        String withoutId = totem("transport: udpu")
                + nodelist(node(HOST, 1, "ring0_addr: 10.0.0.1"), " node {\n ring0_addr: two\n }\n");
        assertEquals(List.of("failed to parse node address 'two'"), fixture.problems(withoutId));
    }

    @Test
    void waitsForItsOwnNameUnlessTheFileHasOtherErrors() {
        String named = totem() + nodelist(node(HOST, 1, "ring0_addr: one"));
        assertTrue(fixture.rejection(named).isAwaitingHostName());
        assertFalse(fixture.rejection(named).isAwaitingProvider());
        assertFalse(fixture.rejection(untracked(named)).isAwaitingHostName());
        assertFalse(fixture.rejection(named.replace("version: 2", "version: 3")).isAwaitingHostName());
        String unidentified = totem() + nodelist(node("a", 1, "ring0_addr: one"));
        assertTrue(fixture.rejection(unidentified).isAwaitingHostName());
        fixture.host.name("one", "10.0.0.1");
        assertFalse(fixture.rejection(unidentified).isAwaitingHostName());
    }

    @Test
    void ignoresARecordWithAnotherNodesAddress() throws Exception {
        fixture.host.name("two", "10.0.0.1");
        assertEquals(Map.of(), fixture.read(WITH_TWO).nodes().get(1).addresses());
    }

    @Test
    void reloadNeitherResolvesTrackedNamesNorCutsALinkForAMistypedName() throws Exception {
        fixture.host.name("two", "10.0.0.2");
        ClusterConfiguration running = fixture.read(WITH_TWO);
        fixture.host.name("two", "10.0.0.3");
        assertEquals(
                "10.0.0.2", addressOfTwo(draft(running, WITH_TWO).plan(running).orElseThrow()));
        Files.writeString(fixture.file(), WITH_TWO.replace(": two", ": tow").replace(HOST, "here"));
        assertEquals(
                List.of("failed to parse node address 'tow'"),
                problems(fixture.host, running).subList(0, 1));
    }

    /** A resolver that must not be asked. */
    private static final class EmptyResolver implements HostNames {
        @Override
        public List<InetAddress> addresses(String name) {
            throw new AssertionError(name);
        }

        @Override
        public String name(InetAddress address) {
            throw new AssertionError(address);
        }
    }

    @Test
    void distinguishesResolverFailureFromUnknownName() throws Exception {
        ClusterConfiguration running = fixture.read(ALONE);
        Files.writeString(fixture.file(), untracked(WITH_TWO).replace(HOST, "here"));
        String unknown = "failed to parse node address 'two'";
        assertEquals(List.of(unknown), problems(fixture.host, running));
        HostNames failing = new HostNames() {
            @Override
            public List<InetAddress> addresses(String name) throws IOException {
                throw new IOException("Temporary failure in name resolution");
            }

            @Override
            public String name(InetAddress address) {
                throw new AssertionError(address);
            }
        };
        assertEquals(
                List.of(unknown, "'two' is not in /etc/hosts, and no name server responds"),
                problems(fixture.host.with(failing), running));
    }

    private List<String> problems(HostSystem host, ClusterConfiguration running) {
        CorosyncConfigurationReader reader = fixture.reader(host);
        return assertThrows(ConfigurationException.class, () -> reader.reread(running, null)).problems().stream()
                .map(ConfigurationProblem::text)
                .toList();
    }

    /** Debian and Ubuntu write 127.0.1.1 for a machine's own name into /etc/hosts. */
    @Test
    void warnsAboutLoopbackAmongNetworkAddresses() throws Exception {
        fixture.host.name("here", "127.0.1.1").name("there", "10.0.0.2").name("also-here", "127.0.0.1");
        assertEquals(
                List.of(
                        "ring0_addr of node 1, here, is 127.0.1.1 on this machine, which other nodes cannot reach: map here to its network address in /etc/hosts"),
                warnings("here", "there"));
        assertEquals(
                List.of(
                        "ring0_addr of node 1 is 127.0.0.1, which other nodes cannot reach: use the node's network address"),
                warnings("127.0.0.1", "there"));
        assertEquals(List.of(), warnings("here", "also-here"), "a cluster on one machine");
        assertEquals(List.of(), warnings("10.0.0.1", "there"));
    }

    private List<String> warnings(String own, String other) throws Exception {
        String nodes = nodelist(node(HOST, 1, "ring0_addr: " + own), node("b", 2, "ring0_addr: " + other));
        return fixture.read(totem() + nodes).warnings();
    }

    @Test
    void timesOutIfResolverHangs() {
        CountDownLatch end = new CountDownLatch(1);
        HostNames silent = new HostNames() {
            @Override
            public List<InetAddress> addresses(String name) throws IOException {
                name(InetAddress.getLoopbackAddress());
                return List.of();
            }

            @Override
            public String name(InetAddress address) throws IOException {
                try {
                    end.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                throw new IOException("the test is over");
            }
        };
        NameTable names = new NameTable();
        names.addresses("two");
        names.name(InetAddress.getLoopbackAddress());
        assertFalse(names.isComplete());
        new NameLookup(() -> silent, 1).complete(names).join();
        end.countDown();
        assertTrue(names.isComplete());
        assertTrue(names.isUnanswered("two"));
        assertEquals(List.of(), names.addresses("two"));
        assertEquals(Optional.empty(), names.name(InetAddress.getLoopbackAddress()));
    }
}
