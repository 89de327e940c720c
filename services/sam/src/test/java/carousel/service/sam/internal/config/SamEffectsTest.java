package carousel.service.sam.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.itest.doubles.KeyOnlyConfiguration;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SamEffectsTest {
    private static final List<NodeConfiguration> NODES = List.of(
            new NodeConfiguration(1, "a", new TreeMap<>(), Collections.emptySortedMap()),
            new NodeConfiguration(2, "b", new TreeMap<>(), Collections.emptySortedMap()));

    /** Returns a file with votequorum. Unless the settings are null, it has the application web with them. */
    private static ClusterConfiguration file(@Nullable String settings) {
        Map<String, String> keys = new HashMap<>();
        for (String setting : settings == null ? new String[0] : ("name=web " + settings).split(" ", -1)) {
            String[] parts = setting.split("=", 2);
            keys.put("sam.application.0." + parts[0], parts[1]);
        }
        ClusterConfiguration file = KeyOnlyConfiguration.of(Path.of("corosync.conf"), keys, NODES);
        QuorumConfiguration none = file.quorum();
        return new ClusterConfiguration(
                file.file(),
                file.keys(),
                file.map(),
                file.clusterName(),
                file.totem(),
                file.knet(),
                file.interfaces(),
                file.nodes(),
                file.localPosition(),
                file.stateDirectory(),
                file.system(),
                file.logging(),
                new QuorumConfiguration(
                        QuorumConfiguration.Provider.VOTEQUORUM,
                        null,
                        1,
                        none.nodeVotes(),
                        false,
                        null,
                        false,
                        none.tieBreakerNode(),
                        false,
                        0,
                        false,
                        false,
                        null),
                file.access(),
                file.warnings(),
                file.key());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                                    | command=a               | false | Application web starts on every node.
                                    | command=a singleton=yes | false | Singleton web starts on one node.
            command=a singleton=yes |                         | true  | Singleton web stops.
            command=a               | command=b               | true  | Application web restarts on every node at once.
            class=A class_path=/a   | class=A class_path=/b   | true  | Application web restarts on every node at once.
            command=a singleton=yes | command=b singleton=yes | true  | Singleton web restarts on its owner.
            command=a singleton=yes | command=a               | true  | Singleton web is no longer a singleton. It restarts, and then runs on every node.
            command=a               | command=a interval=soon | true  | Application web keeps its old settings, and does not start after a restart of its node.
            command=a interval=soon | command=a               | true  | Application web starts or restarts on every node.
            command=a interval=soon |                         | true  | Application web stops if it still runs with earlier settings.
            """)
    void predictsTheEffect(String before, String after, boolean isDisruptive, String description) {
        assertEquals(List.of(new ChangeEffect(description, isDisruptive)), SamEffects.of(file(before), file(after)));
    }

    @Test
    void anotherSpellingOfTheSameSettingsRestartsNothing() {
        assertEquals(
                List.of(),
                SamEffects.of(file("command=a working_dir=/srv"), file("command=a working_dir=/srv singleton=no")));
    }

    @Test
    void removingANodeNamesTheUnitsThatStayBlockedThere() {
        ClusterConfiguration running = file("unit=web.service singleton=yes");
        String effects =
                SamEffects.of(running, running.withNodes(NODES.subList(0, 1))).toString();
        assertTrue(effects.contains("On b, systemd keeps skipping every start of web.service"), effects);
        assertEquals(List.of(), SamEffects.of(running, running));
    }

    @Test
    void removingANodeStopsItsApplicationsButPromisesNoMove() {
        ClusterConfiguration running = file("command=a singleton=yes");
        assertEquals(List.of(), SamEffects.of(running, running.withNodes(NODES.subList(0, 1))));
        running = file("command=a");
        assertEquals(
                List.of(ChangeEffect.disruptive("Application web stops on b.")),
                SamEffects.of(running, running.withNodes(NODES.subList(0, 1))));
    }
}
