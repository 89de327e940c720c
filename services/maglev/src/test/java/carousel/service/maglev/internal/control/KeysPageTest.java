package carousel.service.maglev.internal.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.ManualPage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the table of keys in docs/maglev.md against the parser. */
class KeysPageTest {
    /** The backend is named after its address and all else is named "web", as the defaults NAME and POOL expect. */
    private static final Map<String, String> BASE = Map.of(
            "vip.web.addr", "192.0.2.1",
            "pool.web.backend.10.0.0.1.encap", "gre",
            "pool.web.backends", "10.0.0.2",
            "pool.other.backends", "10.0.0.3",
            "check.web.port", "80",
            "tracer", "10.0.0.9");

    /** A valid value other than the default, by the last part of the key. Numbers not listed are raised by one. */
    private static final Map<String, String> OTHER_VALUES = Stream.of(
                    """
            addr=192.0.2.2 proto=udp pool=other key=source conn=no frag=no icmp_echo=drop backends=10.0.0.4
            encap=ipip check=none fallback=other table_size=251 type=http port=81 path=/up connections=1024 device=other
            hash_key=0123456789abcdef0123456789abcdef tracer=10.0.0.8 persistent=yes interfaces=eth0 state=draining
            """.strip().split("\\s+", -1))
            .map(pair -> pair.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));

    static Stream<Map.Entry<String, String>> rows() throws IOException {
        return ManualPage.defaults("maglev.md", "## Keys").entrySet().stream();
    }

    private static String key(String documented) {
        return documented
                .replaceFirst("^\\.", "check.NAME.")
                .replace("backend.NAME", "backend.10.0.0.1")
                .replaceAll("NAME|POOL", "web")
                .replace("ID", "1");
    }

    private static Configuration parse(String key, String value) throws InvalidConfigurationException {
        Map<String, String> keys = new HashMap<>();
        BASE.forEach((name, text) -> keys.put(MapKeys.PREFIX + name, text));
        keys.put(MapKeys.PREFIX + key, value);
        return ConfigurationParser.parse(MapKeys.replicated(keys));
    }

    private static Configuration base() throws InvalidConfigurationException {
        return parse("check.web.port", "80");
    }

    @ParameterizedTest
    @MethodSource("rows")
    void onlyTheDocumentedDefaultEqualsOmittingTheKey(Map.Entry<String, String> row) throws Exception {
        String key = key(row.getKey());
        String value = row.getValue().replaceAll("<NAME>|<POOL>", key.endsWith(".addr") ? "10.0.0.1" : "web");
        if (!value.startsWith("<")) {
            assertEquals(base(), parse(key, value));
        }
        if (value.matches("[0-9]+")) {
            assertThrows(InvalidConfigurationException.class, () -> parse(key, "many"));
        }
        if (key.equals(MapKeys.HOOK)) {
            assertEquals(base(), parse(key, "/bin/true"), "nodes do not share the hook");
        } else if (key.startsWith("tunnel")) {
            // A node that has a tunnel address needs one for the IP version of the backends.
            assertTrue(assertThrows(InvalidConfigurationException.class, () -> parse(key, "fd00::1"))
                    .reason()
                    .contains("maglev.tunnel.1"));
        } else {
            String other = OTHER_VALUES.get(key.substring(key.lastIndexOf('.') + 1));
            assertNotEquals(base(), parse(key, other == null ? Long.toString(Long.parseLong(value) + 1) : other));
        }
    }

    @Test
    void everyKeyThatTheParserReadsIsDocumented() throws Exception {
        KeyReader keys = new KeyReader(new TreeMap<>(BASE));
        ConfigurationParser.parse(keys);
        Set<String> undocumented = new TreeSet<>(keys.keysRead());
        rows().forEach(row -> undocumented.remove(key(row.getKey())));
        rows().forEach(row -> undocumented.remove(key(row.getKey()).replace("web", "other")));
        assertEquals(Set.of("pool.web.backend.10.0.0.1.encap"), undocumented, "the row of the pool's encap names it");
    }
}
