package carousel.itest.simulator.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.TotemFactory;
import carousel.itest.simulator.SimulatedNode;
import carousel.itest.simulator.Simulation;
import carousel.totem.internal.TotemComponent;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the Totem bundles of the releases 0.1.0 and 0.2.0 in one ring with members that park the token. */
class ReleasedMembersTest {
    private static final Path ARCHIVES = Path.of("../src/test/resources");
    private static final String BUNDLE = "bundles/carousel.totem-0.1.0-SNAPSHOT.jar";
    private static final int NODES = 3;
    private static final int MESSAGES = 12;

    /** Far below the hold of 180 ms, for which a member would wait if it did not request the token. */
    private static final int DELIVERY_MILLIS = 10;

    private final Map<Integer, TotemFactory> versions = new HashMap<>();
    private final Scenario scenario = new Scenario(
            (settings, loop, network, store, listener) -> versions.getOrDefault(settings.nodeId(), new TotemComponent())
                    .open(settings, loop, network, store, listener));
    private final Simulation simulation = scenario.simulation;

    @TempDir
    Path directory = Path.of("");

    @ParameterizedTest
    @ValueSource(strings = {"minimal-963ccc9", "full-8196e3fe"})
    void parksTheTokenOnlyWhileNoMemberIsARelease(String archive) throws Exception {
        try (URLClassLoader loader = load(archive)) {
            TotemFactory released = (TotemFactory) loader.loadClass(TotemComponent.class.getName())
                    .getConstructor()
                    .newInstance();
            for (int id = 1; id <= NODES; id++) {
                versions.put(id, released);
            }
            scenario.cluster(NODES);
            for (int id = 1; id <= NODES; id++) {
                assertTrue(rotationsPerMessage() >= 30, "parked before the upgrade of node " + id);
                replace(id, new TotemComponent());
            }
            assertTrue(rotationsPerMessage() < 3, "not parked after the upgrade");
            for (int id = 1; id <= NODES; id++) {
                replace(id, released);
                assertTrue(rotationsPerMessage() >= 30, "parked after the rollback of node " + id);
            }
            scenario.finish();
        }
    }

    private void replace(int id, TotemFactory version) {
        SimulatedNode node = simulation.node(id);
        node.leave();
        simulation.runUntil("the stop", Scenario.TOKEN_MILLIS, () -> !node.isRunning());
        versions.put(id, version);
        node.setTokenParking(true);
        node.start();
        simulation.runUntilOneRing(5 * Scenario.CRASH_BOUND_MILLIS);
    }

    /** Lets each node send in turn, and fails unless every message is delivered promptly. */
    private double rotationsPerMessage() {
        long tokens = simulation.wire.tokensSent();
        for (int i = 0; i < MESSAGES; i++) {
            SimulatedNode sender = simulation.node(1 + i % NODES);
            sender.send(64);
            simulation.runUntil("the delivery", DELIVERY_MILLIS, () -> sender.undelivered() == 0);
            simulation.runMillis(100);
        }
        return (simulation.wire.tokensSent() - tokens) / (double) (NODES * MESSAGES);
    }

    /** Returns a loader that takes the Totem classes from a released distribution, and the API from this build. */
    private URLClassLoader load(String archive) throws IOException, InterruptedException {
        Process tar = new ProcessBuilder(
                        "tar",
                        "xzf",
                        ARCHIVES.resolve(archive + ".tar.gz").toString(),
                        "-C",
                        directory.toString(),
                        BUNDLE)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        assertEquals(0, tar.waitFor(), "the exit status of tar");
        URL[] jar = {directory.resolve(BUNDLE).toUri().toURL()};
        return new URLClassLoader(jar, getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (!name.startsWith(TotemComponent.class.getPackageName() + ".")) {
                    return super.loadClass(name, resolve);
                }
                synchronized (getClassLoadingLock(name)) {
                    Class<?> loaded = findLoadedClass(name);
                    return loaded == null ? findClass(name) : loaded;
                }
            }
        };
    }
}
