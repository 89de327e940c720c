package carousel.config.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the map with the output of {@code corosync-cmapctl} for Corosync 3.1.10 started with the same file. */
class ConfigurationMapTest {
    private static final Pattern LINE = Pattern.compile("(\\S+) \\((\\w+)\\) = (.*)");

    /** Keys that services create at run time, which do not come from the file. */
    private static final List<String> SERVICE_KEYS = List.of(
            "internal_configuration.",
            "resources.system.load_15min.",
            "resources.system.memory_used.current",
            "resources.system.memory_used.last_updated",
            "resources.system.memory_used.state",
            // The mon service overwrites the configured value with 3000.
            "resources.system.memory_used.poll_period",
            "runtime.blackbox.",
            "runtime.force_gather",
            "runtime.members.",
            "runtime.services.",
            "runtime.votequorum.");

    @TempDir
    Path directory;

    private ReaderFixture fixture;

    @BeforeEach
    void setUp() throws Exception {
        fixture = new ReaderFixture(directory);
        Files.write(fixture.authkey(), ReaderFixture.key(256));
    }

    private static boolean isServiceKey(String key) {
        return SERVICE_KEYS.stream().anyMatch(key::startsWith);
    }

    private SortedMap<String, String> printed() throws Exception {
        SortedMap<String, String> lines = new TreeMap<>();
        ReaderFixture.resource("started-daemon.cmap").lines().forEach(line -> {
            Matcher matcher = LINE.matcher(line);
            if (matcher.matches() && !isServiceKey(matcher.group(1))) {
                lines.put(matcher.group(1), matcher.group(2) + " " + fixture.inDirectory(matcher.group(3)));
            }
        });
        return lines;
    }

    @Test
    void matchesMapOfRunningCorosync() throws Exception {
        Files.writeString(fixture.file(), fixture.inDirectory(ReaderFixture.resource("started-daemon.conf")));
        ClusterConfiguration read = fixture.reader().read(fixture.file(), "node1");
        SortedMap<String, String> ours = new TreeMap<>();
        read.map().forEach((key, value) -> {
            if (!isServiceKey(key)) {
                ours.put(key, value.type().shortName() + " " + value);
            }
        });
        assertEquals(printed(), ours);
        assertTrue(ours.size() > 100, () -> "only " + ours.size() + " keys were compared");
    }

    @Test
    void secretKeyIsNotInTheMap() throws Exception {
        String secret = "k".repeat(200);
        ClusterConfiguration read = fixture.read(Verdicts.totem("secauth: on", "key: " + secret) + Verdicts.NODES);
        assertEquals(null, read.map().get("totem.key"));
    }

    @Test
    void keysAreInByteOrder() throws Exception {
        ClusterConfiguration read =
                fixture.read("a {\nz: 1\nB: 2\n10: 3\n2: 4\n_: 5\n}\n" + Verdicts.totem() + Verdicts.NODES);
        assertEquals(
                List.of("a.10", "a.2", "a.B", "a._", "a.z"),
                List.copyOf(read.map().subMap("a.", "a/").keySet()));
    }
}
