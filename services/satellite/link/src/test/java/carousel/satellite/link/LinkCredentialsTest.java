package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import carousel.api.config.ClusterConfiguration;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.itest.doubles.ManualLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkCredentialsTest {
    private static final String CHANGED = "changed";

    @TempDir
    Path directory;

    private final ManualLoop loop = new ManualLoop();
    private final Queue<Runnable> reads = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private final LinkCredentials credentials = new LinkCredentials(
            loop,
            LinkSecurity.Role.PARENT,
            new LinkCredentials.Listener() {
                @Override
                public void changed(LinkSecurity security) {
                    events.add(CHANGED);
                }

                @Override
                public void missing() {
                    events.add("missing");
                }
            },
            reads::add);

    private static ClusterConfiguration configuration(Map<String, String> keys) {
        return KeyOnlyConfiguration.of(Path.of("corosync.conf"), keys);
    }

    private ClusterConfiguration joinSecret(String letter) throws IOException {
        Path file = Files.writeString(directory.resolve(letter), letter.repeat(256));
        return configuration(Map.of("satellites.secretfile", file.toString()));
    }

    private List<String> load(ClusterConfiguration configuration) {
        events.clear();
        credentials.load(configuration);
        finishReads();
        return events;
    }

    private void finishReads() {
        while (!reads.isEmpty()) {
            reads.remove().run();
            loop.run();
        }
    }

    @Test
    void reportsOnlyCredentialsThatDiffer() throws IOException {
        assertEquals(List.of(CHANGED), load(joinSecret("b")));
        assertEquals(List.of(), load(joinSecret("b")));
        assertEquals(List.of(CHANGED), load(joinSecret("c")));
    }

    @Test
    void noticesCertificateFilesThatWereReplaced() throws Exception {
        Authority authority = new Authority(directory, "ours");
        ClusterConfiguration configuration = configuration(authority.issue("parent", "clientAuth", "127.0.0.1"));
        assertEquals(List.of(CHANGED), load(configuration));
        assertEquals(List.of(), load(configuration));
        authority.issue("parent", "clientAuth", "127.0.0.1");
        assertEquals(List.of(CHANGED), load(configuration));
    }

    @Test
    void keepsCurrentCredentialsWhenTheNewOnesCannotBeRead() throws IOException {
        ClusterConfiguration broken = configuration(Map.of("satellites.secretfile", directory + "/absent"));
        assertEquals(List.of("missing"), load(broken));
        assertEquals(List.of(CHANGED), load(joinSecret("a")));
        LinkSecurity before = credentials.current();
        assertNotNull(before);
        assertEquals(List.of(), load(broken));
        assertSame(before, credentials.current());
    }

    @Test
    void warnsUntilAReloadHasReplacedThePreviousCredentials() throws IOException {
        load(joinSecret("a"));
        assertEquals(List.of(), credentials.problems());
        load(configuration(Map.of("satellites.secretfile", directory + "/absent")));
        assertEquals("satellite_credentials", credentials.problems().get(0).kind());
        load(joinSecret("a"));
        assertEquals(List.of(), credentials.problems());
    }

    @Test
    void stalledReadStartsNoOtherAndTheNewestConfigurationWins() throws IOException {
        credentials.load(joinSecret("a"));
        credentials.load(joinSecret("b"));
        credentials.load(joinSecret("c"));
        loop.run();
        assertEquals(1, reads.size());
        assertEquals(List.of(), events);
        finishReads();
        assertEquals(List.of(CHANGED), events);
        assertEquals(List.of(), load(joinSecret("c")));
    }

    @Test
    void discardsAReadThatFinishesAfterClose() throws IOException {
        credentials.load(joinSecret("a"));
        credentials.close();
        finishReads();
        assertEquals(List.of(), events);
        assertEquals(0, loop.runningTimers());
    }
}
