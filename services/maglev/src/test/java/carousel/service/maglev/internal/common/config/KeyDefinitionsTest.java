package carousel.service.maglev.internal.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the parser honours the definitions of the keys, and reads no other keys. */
class KeyDefinitionsTest {
    private static final List<KeyTable> TABLES = List.of(
            ConfigurationParser.VIP_KEYS,
            ConfigurationParser.GENERAL_KEYS,
            PoolKeys.POOL_KEYS,
            PoolKeys.BACKEND_KEYS,
            PoolKeys.COMMON_KEYS,
            CheckKeys.KEYS,
            FloatingKeys.KEYS,
            MapKeys.GENERAL_KEYS,
            MapKeys.CHECK_KEYS);

    /** The backend is named after its address and all else is named "web", as the defaults NAME and POOL expect. */
    private static final Map<String, String> BASE = Map.of(
            "vip.web.addr", "192.0.2.1",
            "pool.web.backend.10.0.0.1.addr", "10.0.0.1",
            "pool.web.backends", "10.0.0.2",
            "pool.other.backends", "10.0.0.3",
            "check.web.port", "80",
            "floating.web.check", "web",
            "tracer", "10.0.0.9");

    /** A valid value other than the default, by the last part of the key. Numbers not listed are raised by one. */
    private static final Map<String, String> OTHER_VALUES = pairs("""
            addr=192.0.2.2 proto=udp pool=other key=source conn=no frag=no icmp_echo=drop backends=10.0.0.4
            other_ports=local
            encap=ipip check=none fallback=other table_size=251 type=http port=81 path=/up connections=1024 device=other
            hash_key=0123456789abcdef0123456789abcdef tracer=10.0.0.8 persistent=yes interfaces=eth0 state=draining
            affinity_prefix=24 snat=yes via=backend vip=web host=example.com status=200 verify=yes send=a expect=a
            send_hex=00 expect_hex=00 query=example.com query_type=a interface=eth0 preempt=yes check_addr=::1
            application=nginx more=192.0.2.3 lan=eth1 verify_link=no preempt_nodes=1 reverse=web
            quorum=no whole=yes
            """);

    /** The setting without which a key has no effect. */
    private static final Map<String, String> REQUIRED = pairs("""
            vip.web.affinity_prefix=vip.web.affinity_s=1 pool.web.port=pool.web.encap=nat pool.web.snat=pool.web.encap=nat
            check.web.host=check.web.type=http check.web.status=check.web.type=http check.web.verify=check.web.type=https
            pool.web.backend.10.0.0.1.port=pool.web.encap=nat
            floating.web.interface.lan=floating.web.addr.lan=192.0.2.3
            check.web.query=check.web.type=dns check.web.query_type=check.web.type=dns
            """);

    private static Map<String, String> pairs(String text) {
        return Stream.of(text.strip().split("\\s+", -1))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    /** Returns each key's default. One that is not a fixed value is in angle brackets. */
    static Stream<Map.Entry<String, String>> rows() {
        Map<String, String> rows = new TreeMap<>();
        for (KeyTable table : TABLES) {
            for (Key key : table.keys()) {
                boolean isFixed =
                        key.defaultInWords().isEmpty() && !key.defaultValue().isEmpty();
                rows.put(
                        (table.section() + "." + key.name()).substring(MapKeys.PREFIX.length()),
                        isFixed ? key.defaultValue() : "<" + key.defaultInWords() + ">");
            }
        }
        return rows.entrySet().stream();
    }

    private static String key(String defined) {
        return defined.replace("backend.NAME", "backend.10.0.0.1")
                .replace("addr.PART", "addr.more")
                .replace("interface.PART", "interface.lan")
                .replaceAll("NAME|POOL|CHECK", "web")
                .replace("ID", "1");
    }

    /** Parses the base with what the key requires, and with the key itself unless the value is null. */
    private static MaglevSettings parse(String key, @Nullable String value) throws InvalidConfigurationException {
        Map<String, String> keys = new HashMap<>(BASE);
        if (REQUIRED.containsKey(key)) {
            keys.putAll(pairs(REQUIRED.get(key)));
        }
        if (value != null) {
            keys.put(key, value);
        }
        return ConfigurationParser.parse(MapKeys.replicated(keys.entrySet().stream()
                .collect(Collectors.toMap(entry -> MapKeys.PREFIX + entry.getKey(), Map.Entry::getValue))));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void onlyTheDefinedDefaultEqualsOmittingTheKey(Map.Entry<String, String> row) throws Exception {
        String key = key(row.getKey());
        String value = row.getValue().replaceAll("<NAME>|<POOL>", key.endsWith(".addr") ? "10.0.0.1" : "web");
        MaglevSettings base = parse(key, null);
        if (!value.startsWith("<")) {
            assertEquals(base, parse(key, value));
        }
        if (value.matches("[0-9]+")) {
            assertThrows(InvalidConfigurationException.class, () -> parse(key, "many"));
        }
        if (key.equals(MapKeys.HOOK) || key.startsWith(MapKeys.COMMAND_PREFIX)) {
            assertEquals(base, parse(key, "/bin/true"), "nodes do not share programs");
        } else if (key.startsWith("tunnel")) {
            // A node that has a tunnel address needs one for the IP version of the backends.
            assertTrue(assertThrows(InvalidConfigurationException.class, () -> parse(key, "fd00::1"))
                    .reason()
                    .contains("maglev.tunnel.1"));
        } else {
            String other = OTHER_VALUES.get(key.substring(key.lastIndexOf('.') + 1));
            assertNotEquals(base, parse(key, other == null ? Long.toString(Long.parseLong(value) + 1) : other));
        }
    }

    @Test
    void everyKeyThatTheParserReadsIsDefined() throws Exception {
        KeyReader keys = new KeyReader(new TreeMap<>(BASE));
        ConfigurationParser.parse(keys);
        Set<String> undefined = new TreeSet<>(keys.keysRead());
        rows().forEach(row -> undefined.remove(key(row.getKey())));
        rows().forEach(row -> undefined.remove(key(row.getKey()).replace("web", "other")));
        assertEquals(Set.of(), undefined);
    }

    @Test
    void everyBooleanAcceptsTheSpellingsOfOtherSections() {
        for (KeyTable table : TABLES) {
            table.keys().stream()
                    .filter(key -> key.type().kind() == Key.Kind.FLAG)
                    .forEach(key -> {
                        String name = (table.section() + "." + table.nameOf(key)).replaceAll("[A-Z]+", "web");
                        assertEquals(
                                List.of("no"),
                                List.copyOf(MapKeys.replicated(Map.of(name, "False"))
                                        .values()),
                                name);
                    });
        }
    }
}
