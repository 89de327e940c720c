package carousel.service.maglev.internal.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.BalancerStatus.AdminState;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.health.Check;
import carousel.service.maglev.internal.common.health.Probe;
import carousel.service.maglev.internal.common.health.ServicePath;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationParserTest {
    /** Lines of a key, a colon and a value. */
    private static SortedMap<String, String> keys(String... lines) {
        SortedMap<String, String> keys = new TreeMap<>();
        for (String line : lines) {
            String[] parts = line.split(": ", 2);
            keys.put(parts[0], parts[1]);
        }
        return keys;
    }

    private static final String[] WEB = {
        "vip.web.addr: 192.0.2.10",
        "vip.web.port: 80",
        "pool.web.backend.b.addr: 10.77.0.12",
        "pool.web.backends: 10.77.0.11"
    };

    @Test
    void appliesDefaults() throws InvalidConfigurationException {
        MaglevSettings configuration = ConfigurationParser.parse(keys(WEB));
        assertEquals(
                List.of(new VirtualAddress(
                        "web",
                        Packets.address("192.0.2.10"),
                        6,
                        80,
                        "web",
                        FlowKey.FIVE_TUPLE,
                        true,
                        true,
                        Echo.FORWARD,
                        null,
                        false)),
                configuration.addresses());
        PoolSettings pool = Objects.requireNonNull(configuration.pools().get("web"));
        assertNull(pool.check());
        assertEquals(65537, pool.tableSize());
        assertEquals(
                List.of(
                        new BackendSettings(
                                "10.77.0.11", Packets.address("10.77.0.11"), 1, AdminState.UP, Encapsulation.GRE, 0),
                        new BackendSettings(
                                "b", Packets.address("10.77.0.12"), 1, AdminState.UP, Encapsulation.GRE, 0)),
                pool.backends());
    }

    @Test
    void parsesAllKeys() throws InvalidConfigurationException {
        SortedMap<String, String> keys = keys(
                "vip.six.addr: 2001:db8:f::10",
                "vip.six.proto: any",
                "vip.six.pool: p",
                "vip.six.key: source-port",
                "vip.six.conn: no",
                "vip.six.frag: no",
                "vip.six.icmp_echo: reply",
                "pool.p.table_size: 251",
                "pool.p.encap: ipip",
                "pool.p.check: c",
                "pool.p.slow_start_ms: 30000",
                "pool.p.fallback: q",
                "pool.q.backends: 2001:db8::2",
                "pool.p.backend.2001:db8::1.weight: 7",
                "pool.p.backend.2001:db8::1.state: draining",
                "pool.p.backend.2001:db8::1.encap: gue-header",
                "check.c.type: http",
                "check.c.port: 8080",
                "check.c.path: /health",
                "tunnel.1: 10.99.0.1",
                "tunnel6.1: 2001:db8:99::2",
                "tunnel6.3000000000: 2001:db8:99::1",
                "interfaces: eth0, eth1",
                "persistent: yes");
        MaglevSettings configuration = ConfigurationParser.parse(keys);
        PoolSettings pool = Objects.requireNonNull(configuration.pools().get("p"));
        assertEquals(
                new BackendSettings(
                        "2001:db8::1",
                        Packets.address("2001:db8::1"),
                        7,
                        AdminState.DRAINING,
                        Encapsulation.GUE_HEADER,
                        0),
                pool.backends().get(0));
        assertEquals("q", pool.fallback());
        assertEquals(Check.Type.HTTP, Objects.requireNonNull(pool.check()).type());
        assertEquals(List.of("eth0", "eth1"), configuration.interfaces());
        assertEquals(Packets.address("2001:db8:99::1"), configuration.tunnels6().get((int) 3_000_000_000L));
        assertEquals(FlowKey.SOURCE_PORT, configuration.addresses().get(0).flowKey());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "table_size: 65536 | maglev.table_size is \"65536\", expected a prime, such as 65537 or 655373.",
                "vip.web.adr: 1.2.3.4 | The key maglev.vip.web.adr is unknown; see docs/reference/configuration-keys.md for the valid keys.",
                "vip.web.addr: www | maglev.vip.web.addr is \"www\", expected an IP address.",
                "vip.web.addr: 300.1.1.1 | maglev.vip.web.addr is \"300.1.1.1\", expected an IP address.",
                "vip.web.port: 65536 | maglev.vip.web.port is \"65536\", expected a number from 0 to 65535.",
                "vip.web.proto: icmp | maglev.vip.web.proto is \"icmp\", expected tcp, udp, sctp or any.",
                "vip.web.pool: other | maglev.vip.web.pool is \"other\", expected a pool that has backends.",
                "vip.web.key: four | maglev.vip.web.key is \"four\", expected one of five-tuple, three-tuple, source, source-port.",
                "pool.web.backend.b.weight: -1 | maglev.pool.web.backend.b.weight is \"-1\", expected a number from 0 to 65535.",
                "pool.web.backend.10.77.0.11.addr: 10.77.0.9 | The pool web has the backend 10.77.0.11 twice; remove one entry.",
                "pool.web.backends: 10.77.0.11 10.77.0.11 | The pool web has the backend 10.77.0.11 twice; remove one entry.",
                "pool.web.port: 8080 | The pool web sets port or snat, which only NAT can do; set maglev.pool.web.encap to nat.",
                "pool.web.backend.b.encap: nat | The pool web combines encap nat with another encap or a fallback pool; use nat for all backends or none.",
                "vip.web.affinity_prefix: 33 | maglev.vip.web.affinity_prefix is \"33\", expected a number from 0 to 32.",
                "check.web.host: example.com | maglev.check.web.host does not apply to a check of type tcp; remove the key or change the type.",
                "floating.a.addr: 10.0.0.1/33 | maglev.floating.a.addr is \"10.0.0.1/33\", expected a prefix length from 1 to 32.",
                "floating.a.addr: 10.0.0.1 10.0.0.1/24 | maglev.floating.a.addr is \"10.0.0.1/24\", expected an address that occurs only once in maglev.floating.",
                "floating.web.priority.one: 5 | maglev.floating.web.priority.one is \"one\", expected a key that ends with the id of a node.",
                "floating.web.check: nginx | maglev.floating.web.check is \"nginx\", expected none or names of sections in maglev.check.",
                "pool.web.check: none-such | maglev.pool.web.check is \"none-such\", expected none or the name of a section in maglev.check.",
                "check.web.type: tcp | maglev.check.web.port is \"0\", expected a number from 1 to 65535.",
                "hash_key: 0011 | maglev.hash_key is invalid, expected 32 hexadecimal digits.",
                "device: a/b | maglev.device is \"a/b\", expected 1 to 15 letters, digits, _ or -.",
                "connections: 1000000 | maglev.connections is \"1000000\", expected a power of two.",
                "tunnel.a: 1.2.3.4 | maglev.tunnel.a is \"1.2.3.4\", expected the id of a node and an IPv4 address.",
                "tunnel.4294967296: 1.2.3.4 | maglev.tunnel.4294967296 is \"1.2.3.4\", expected the id of a node and an IPv4 address.",
                "tunnel.1: 192.0.2.10 | maglev.vip.web.addr is \"192.0.2.10\", expected an address that no node uses as its tunnel address.",
                "interfaces: eth0 ../eth1 | maglev.interfaces is \"../eth1\", expected names of network interfaces.",
                "pool.a/b.backends: 1.2.3.4 | maglev.pool.a/b is \"a/b\", expected a name of at most 64 letters, digits, _ and -.",
                "pool.web.backend.ü.addr: 1.2.3.4 | The key maglev.pool.web.backend.ü.addr is unknown; see docs/reference/configuration-keys.md for the valid keys.",
                "pool.web.slow_start_ms: 3600001 | maglev.pool.web.slow_start_ms is \"3600001\", expected a number from 0 to 3600000.",
                "pool.web.fallback: web | maglev.pool.web.fallback is \"web\", expected the name of another pool whose backends all use encap gre.",
                "pool.web.last_resort: web | The key maglev.pool.web.last_resort was removed. Rename it to fallback.",
                "pool.web.fallback: none | maglev.pool.web.fallback is \"none\", expected the name of another pool whose backends all use encap gre.",
                "hook: /bin/true | The key maglev.hook is unknown; see docs/reference/configuration-keys.md for the valid keys.",
            })
    void reportsInvalidKey(String line, String expected) {
        SortedMap<String, String> keys = keys(WEB);
        keys.putAll(keys(line));
        assertEquals(
                expected,
                assertThrows(InvalidConfigurationException.class, () -> ConfigurationParser.parse(keys))
                        .getMessage());
    }

    @Test
    void rejectsDuplicateAddress() {
        SortedMap<String, String> keys = keys(WEB);
        keys.putAll(keys("vip.other.addr: 192.0.2.10", "vip.other.port: 80", "vip.other.pool: web"));
        assertEquals(
                "The virtual addresses other and web have the same address, protocol and port; change one of them.",
                assertThrows(InvalidConfigurationException.class, () -> ConfigurationParser.parse(keys))
                        .getMessage());
    }

    @Test
    void rejectsBackendWithoutTunnelAddress() {
        SortedMap<String, String> keys = keys(WEB);
        keys.putAll(keys("tunnel.1: 10.99.0.1", "tunnel.2: 10.99.0.2", "tunnel6.1: 2001:db8:99::1"));
        keys.put("pool.web.backend.six.addr", "2001:db8::1");
        assertEquals(
                "Node 2 cannot send to the backend six of pool web; set maglev.tunnel6.2.",
                assertThrows(InvalidConfigurationException.class, () -> ConfigurationParser.parse(keys))
                        .getMessage());
    }

    @Test
    void rejectsMoreBackendsThanSlots() {
        SortedMap<String, String> keys = keys(WEB);
        for (int i = 0; i < 300; i++) {
            keys.put("pool.web.backend.n" + i + ".addr", "10.1." + i / 250 + "." + i % 250);
        }
        keys.put("table_size", "251");
        assertEquals(
                "The pool web has 302 backends and a table of 251 slots; set a larger maglev.pool.web.table_size.",
                assertThrows(InvalidConfigurationException.class, () -> ConfigurationParser.parse(keys))
                        .getMessage());
    }

    private static MaglevSettings parseWeb(String... more) throws InvalidConfigurationException {
        SortedMap<String, String> keys = keys(WEB);
        keys.putAll(keys(more));
        return ConfigurationParser.parse(keys);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "http | status: 399-200 | status codes or ranges from 200 to 599, such as 200-299 401",
                "http | host: a b | a host name, such as www.example.com",
                "udp | send_hex: 0g | pairs of hexadecimal digits",
                "udp | expect_hex: 123 | pairs of hexadecimal digits",
                "dns | query: a..b | a domain name, such as example.com",
                "tcp | vip: other | the name of a section in maglev.vip",
            })
    void reportsInvalidCheck(String type, String line, String expected) {
        String reason = assertThrows(
                        InvalidConfigurationException.class,
                        () -> parseWeb("check.web.port: 80", "check.web.type: " + type, "check.web." + line))
                .reason();
        assertTrue(reason.endsWith("expected " + expected + "."), reason);
    }

    @Test
    void keysOfListedBackendRefineIt() throws InvalidConfigurationException {
        MaglevSettings configuration = parseWeb("pool.web.backend.10.77.0.11.state: draining");
        List<BackendSettings> backends =
                Objects.requireNonNull(configuration.pools().get("web")).backends();
        assertEquals(
                List.of(AdminState.DRAINING, AdminState.UP),
                backends.stream().map(BackendSettings::adminState).toList());
    }

    @Test
    void needsNoTunnelAddressWithoutTunnels() throws InvalidConfigurationException {
        assertFalse(parseWeb().isBalancer(1));
        assertTrue(parseWeb("pool.web.encap: direct").isBalancer(1));
        assertFalse(parseWeb("pool.web.encap: direct", "tunnel.2: 10.99.0.2").isBalancer(1));
        assertThrows(
                InvalidConfigurationException.class,
                () -> parseWeb("pool.web.encap: direct", "pool.web.backends: 2001:db8::1"));
    }

    @Test
    void parsesAffinityNatAndFloatingAddresses() throws InvalidConfigurationException {
        MaglevSettings configuration = parseWeb(
                "vip.web.affinity_s: 300",
                "vip.web.affinity_prefix: 24",
                "pool.web.encap: nat",
                "pool.web.port: 8080",
                "pool.web.backend.b.port: 8081",
                "floating.web.priority.2: 150",
                "floating.plain.addr: 10.0.0.7/24");
        assertEquals(new Affinity(300, 24), configuration.addresses().get(0).affinity());
        assertEquals(
                List.of(8080, 8081),
                Objects.requireNonNull(configuration.pools().get("web")).backends().stream()
                        .map(BackendSettings::port)
                        .toList());
        assertEquals(
                List.of(new FloatingSettings.Address(
                        Packets.address("10.0.0.7"), 24, false, Packets.address("10.0.0.7"))),
                configuration.floating().get(0).addresses());
        FloatingSettings web = configuration.floating().get(1);
        assertEquals(
                List.of(new FloatingSettings.Address(
                        Packets.address("192.0.2.10"), 32, true, Packets.address("192.0.2.10"))),
                web.addresses());
        assertEquals(List.of(100, 150), List.of(web.priority(1), web.priority(2)));
    }

    @Test
    void checksTheVirtualAddressThatServesTheChecksPort() throws InvalidConfigurationException {
        MaglevSettings configuration = parseWeb(
                "tunnel.1: 10.99.0.1",
                "vip.a.addr: 192.0.2.9",
                "vip.a.port: 443",
                "vip.a.pool: web",
                "check.web.port: 80");
        ServicePath path = new ServicePath(
                Packets.address("192.0.2.10"), 6, 80, Encapsulation.GRE, Packets.address("10.99.0.1"), 6080);
        assertEquals(
                Map.of("web 10.77.0.11", List.of(path), "web 10.77.0.12", List.of(path)),
                ConfiguredProbes.of(configuration, 1).stream().collect(Collectors.toMap(Probe::name, Probe::paths)));
    }
}
