package carousel.config.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.os.HostNames;
import carousel.config.internal.host.FakeHost;
import carousel.config.internal.reload.FileDifferences;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The file that all satellites share, and the warning of a ring member that has a satellite's file. */
class SatelliteFileTest {
    private static final String TOTEM = "totem {\nversion: 2\ncluster_name: fleet\n}\n";
    private static final String SHARED = TOTEM + """
            satellites {
                secretfile: /etc/corosync/secret
                edge {
                    nodeid: 1001
                    address: 10.0.0.21
                    port: 6000
                }
                rack {
                    nodeid: 2001
                    address: 10.1.0.1
                    count: 300
                }
                six {
                    nodeid: 3001
                    address: fd00::/120
                }
                shop {
                    nodeid: 4001
                    address: till[001-900].example
                }
            }
            """;

    @TempDir
    Path directory;

    private ReaderFixture fixture;

    @BeforeEach
    void writeSharedFile() throws IOException {
        fixture = new ReaderFixture(directory);
        Files.writeString(fixture.file(), SHARED);
    }

    private ClusterConfiguration read(FakeHost host, @Nullable String node) throws ConfigurationException {
        return fixture.reader(host).read(fixture.file(), node);
    }

    private ConfigurationException rejection(FakeHost host) {
        return assertThrows(ConfigurationException.class, () -> read(host, null));
    }

    private static String identity(ClusterConfiguration configuration) {
        return configuration.local().nodeId() + " " + configuration.local().name() + " "
                + AddressText.of(
                        Objects.requireNonNull(configuration.local().addresses().get(0)))
                + " "
                + Objects.requireNonNull(configuration.interfaces().get(0)).port();
    }

    @ParameterizedTest
    @CsvSource({
        "any, 10.0.0.21, 1001 edge 10.0.0.21 6000",
        "any, 10.1.1.44, 2300 rack-300 10.1.1.44 5405",
        "rack-2, 10.1.0.7, 2007 rack-7 10.1.0.7 5405",
        "any, fd00::a, 3010 six-10 fd00::a 5405",
        "till007.example, 10.9.0.1, 4007 shop-7 0.0.0.0 5405",
        "TILL900, 10.9.0.1, 4900 shop-900 0.0.0.0 5405",
        "edge.example, 10.9.0.1, 1001 edge 0.0.0.0 6000"
    })
    void findsItsEntry(String hostName, String address, String expected) throws Exception {
        ClusterConfiguration configuration = read(new FakeHost(hostName).local(address), null);
        assertEquals(expected, identity(configuration));
        assertEquals(1, configuration.nodes().size());
        assertEquals(
                hostName.startsWith("edge"), !configuration.warnings().isEmpty(), configuration.warnings()::toString);
    }

    @Test
    void findsItsEntryThroughTheNameServer() throws Exception {
        FakeHost reverse = new FakeHost("any").local("10.9.0.1").reverse("10.9.0.1", "till005.example");
        assertEquals(4005, read(reverse, null).local().nodeId());
        FakeHost forward = new FakeHost("any").local("10.9.0.1").name("till850.example", "10.9.0.1");
        assertEquals(4850, read(forward, null).local().nodeId());
    }

    @Test
    void rejectsAMachineWithoutAnEntry() {
        ConfigurationException rejection = rejection(new FakeHost("any").local("10.1.1.45"));
        assertTrue(
                rejection.toString().contains("matches the name any or an address of this machine (10.1.1.45)"),
                rejection::toString);
        assertFalse(rejection.isAwaitingHostName());
    }

    @Test
    void waitsForTheFirstAddress() {
        assertTrue(rejection(new FakeHost("any").local("127.0.0.1")).isAwaitingHostName());
    }

    @Test
    void waitsForItsAddressAlthoughItHasAnother() throws Exception {
        Files.writeString(fixture.file(), SHARED.replace("[001-900]", "[001-064]"));
        assertTrue(rejection(new FakeHost("any").local("172.17.0.1")).isAwaitingHostName());
    }

    @Test
    void waitsForASilentNameServerWithoutQueryingEveryName() {
        AtomicInteger queries = new AtomicInteger();
        HostNames silent = new HostNames() {
            @Override
            public List<InetAddress> addresses(String name) throws IOException {
                queries.incrementAndGet();
                throw new IOException("no response");
            }

            @Override
            public String name(InetAddress address) throws IOException {
                throw new IOException("no response");
            }
        };
        assertTrue(rejection(new FakeHost("any").local("10.9.0.1").with(silent)).isAwaitingHostName());
        assertTrue(queries.get() < 100, queries::toString);
    }

    @Test
    void severalMatchesNeedAName() throws Exception {
        String error = rejection(new FakeHost("any").local("10.0.0.21").local("10.1.0.2"))
                .toString();
        assertTrue(error.contains("edge (id 1001, 10.0.0.21), rack-2 (id 2002, 10.1.0.2)"), error);
        FakeHost edge = new FakeHost("edge").local("10.0.0.21").local("10.1.0.2");
        assertEquals(1001, read(edge, null).local().nodeId());
        assertEquals(2002, read(edge, "rack-2").local().nodeId());
    }

    @Test
    void namesAnInvalidSubsection() throws Exception {
        Files.writeString(fixture.file(), SHARED.replace("nodeid: 2001", "nodeid: 1001"));
        String error = rejection(new FakeHost("any").local("10.1.0.1")).toString();
        assertTrue(error.contains("satellites.rack: nodeid 1001 is already used by satellite edge"), error);
    }

    @Test
    void rejectsARepeatedSubsection() throws IOException {
        String second = "satellites {\nedge {\nnodeid: 1002\naddress: 10.0.0.22\n}\n}\n";
        for (String text : List.of(SHARED.replace("six {", "edge {"), SHARED + second)) {
            Files.writeString(fixture.file(), text);
            String error = rejection(new FakeHost("any").local("10.1.0.1")).toString();
            assertTrue(error.contains("The section satellites.edge occurs twice"), error);
        }
    }

    @Test
    void reloadsAfterTheFleetHasGrownAndItsAddressHasAppeared() throws Exception {
        FakeHost host = new FakeHost("edge").local("10.9.0.1");
        ClusterConfiguration running = read(host, null);
        assertEquals(List.of(), FileDifferences.of(running.keys(), running, FileParser.keysOf(fixture.file(), host)));
        Files.writeString(fixture.file(), SHARED.replace("count: 300", "count: 400"));
        ClusterConfiguration next =
                fixture.reader(host.local("10.0.0.21")).reread(running, null).next();
        assertEquals("400", next.keys().get("satellites.rack.count"));
        Files.writeString(fixture.file(), SHARED.replace("6000", "6001"));
        assertThrows(ConfigurationException.class, () -> fixture.reader(host).reread(running, null));
    }

    @ParameterizedTest
    @CsvSource({
        "1001, '', false",
        "1, 'satellites.secretfile: /secret', true",
        "1001, 'quorum.provider: corosync_votequorum', false",
        "2, 'satellites.edge.nodeid: 1001', false"
    })
    void ringMemberWarnsAboutASatellitesOwnFile(int nodeId, String line, boolean warns) throws Exception {
        Files.writeString(
                fixture.file(),
                TOTEM + "nodelist {\nnode {\nname: here\nnodeid: " + nodeId + "\nring0_addr: 10.0.0.21\n}\n}\n" + line
                        + "\n");
        assertEquals(warns, warnsAsRingMember(fixture.host));
    }

    @Test
    void ringMemberWarnsAboutTheSharedFile() throws Exception {
        assertTrue(warnsAsRingMember(new FakeHost("any").local("10.0.0.21")));
    }

    private boolean warnsAsRingMember(FakeHost host) throws ConfigurationException {
        CorosyncConfigurationReader reader = fixture.reader(host);
        assertFalse(reader.read(fixture.file(), null).warnings().toString().contains("carousel-satellite"));
        reader.expectRingMember();
        return reader.read(fixture.file(), null).warnings().toString().contains("carousel-satellite");
    }
}
