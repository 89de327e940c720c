package carousel.service.maglev.internal.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.service.maglev.internal.common.control.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityTest {
    private static final Capacity DEFAULT = new Capacity(TestCluster.DEFAULT_HEAP_BYTES);

    /** {@code settings} has keys and values, separated by spaces. */
    private static SortedMap<String, String> keys(int pools, int backends, String encapsulation, String settings) {
        SortedMap<String, String> keys = new TreeMap<>();
        String addresses = IntStream.range(0, backends)
                .mapToObj(i -> "10.1." + i / 250 + "." + (i % 250 + 1))
                .collect(Collectors.joining(" "));
        for (int i = 0; i < pools; i++) {
            keys.put("vip.p" + i + ".addr", "198.18." + i / 250 + "." + (i % 250 + 1));
            keys.put("pool.p" + i + ".backends", addresses);
            keys.put("pool.p" + i + ".encap", encapsulation);
        }
        String[] words = settings.split(" ", -1);
        for (int i = 0; i + 1 < words.length; i += 2) {
            keys.put(words[i], words[i + 1]);
        }
        return keys;
    }

    @ParameterizedTest
    @CsvSource({
        "10, 10, gre, connections 4194304",
        "1, 10, gre, table_size 5000011",
        "400, 10, gre, ''",
        "100, 100, gre, ''",
        "500, 10, nat, ''",
        "32, 10, nat, table_size 65537"
    })
    void defaultHeapHoldsLargeSites(int pools, int backends, String encapsulation, String settings) throws Exception {
        assertEquals(
                Optional.empty(),
                DEFAULT.excess(ConfigurationParser.parse(keys(pools, backends, encapsulation, settings))));
    }

    @ParameterizedTest
    @CsvSource({
        "10, 2, direct, connections 16777216, 'Reduce maglev.connections, or raise the heap of all nodes with CAROUSEL_OPTS=-Xmx896m.'",
        "0, 0, direct, connections 8388608, 'half of the Java heap, which is 123 MiB'",
        "10, 2, direct, table_size 5000011, Reduce maglev.table_size",
        "1000, 2, direct, '', the number of pools",
        "20, 1000, direct, '', Remove backends",
        "1, 4000, direct, check.p0.type https check.p0.port 443, Remove backends",
        "33, 1, nat, table_size 65537, '540672 slots, but the limit is 524288'"
    })
    void namesTheLimitAndTheRemedy(int pools, int backends, String encapsulation, String settings, String expected)
            throws Exception {
        String excess = DEFAULT.excess(ConfigurationParser.parse(keys(pools, backends, encapsulation, settings)))
                .orElseThrow();
        assertTrue(excess.contains(expected), excess);
    }

    @Test
    void parserStopsBeforeAddressListsFillTheHeap() {
        InvalidConfigurationException rejected = assertThrows(
                InvalidConfigurationException.class, () -> ConfigurationParser.parse(keys(3000, 1000, "gre", "")));
        assertTrue(rejected.reason().contains("more than 65536 addresses"), rejected.reason());
    }

    @ParameterizedTest
    @CsvSource({
        "16, '', 1021",
        "17, '', 4093",
        "64, '', 4093",
        "65, '', 16381",
        "2, table_size 65537, 65537",
        "2, pool.p0.table_size 251, 251"
    })
    void sizesNatTablesByTheirBackends(int backends, String settings, int slots) throws Exception {
        MaglevSettings parsed = ConfigurationParser.parse(keys(1, backends, "nat", settings));
        assertEquals(slots, Objects.requireNonNull(parsed.pools().get("p0")).tableSize());
    }

    @Test
    void validatorUsesTheHeapOfTheNode() {
        System.setProperty("carousel.node.heap", Long.toString(TestCluster.DEFAULT_HEAP_BYTES));
        try {
            List<String> mistakes = new MaglevValidator()
                    .validate(
                            KeyOnlyConfiguration.of(Path.of("corosync.conf"), Map.of("maglev.connections", "8388608")));
            assertTrue(mistakes.toString().contains("half of the Java heap, which is 123 MiB"), mistakes.toString());
        } finally {
            System.clearProperty("carousel.node.heap");
        }
    }

    @Test
    void vetoesOnlyASizeThatGrowsBeyondTheLimit() {
        FakeIcmap map = new FakeIcmap();
        assertTrue(
                SizeKeyVeto.check(map, DEFAULT, "maglev.connections", "8388608").isPresent());
        assertEquals(Optional.empty(), SizeKeyVeto.check(map, DEFAULT, "maglev.connections", "4194304"));
        map.set("maglev.connections", CmapValue.of("16777216"));
        assertEquals(Optional.empty(), SizeKeyVeto.check(map, DEFAULT, "maglev.connections", "8388608"));
    }
}
