package carousel.service.maglev.internal.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.maglev.DataPlane;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Verdict;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class InstallerTest {
    private final List<String> log = new ArrayList<>();
    private final Installer installer =
            new Installer(Runnable::run, new RouteAnnouncer(Runnable::run, () -> 0, Duration.ofSeconds(10)));

    /** Records the number of addresses in each installed state. */
    private final class Plane implements DataPlane {
        private final String name;
        String problem = "";
        boolean isForwarding = true;

        Plane(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public void install(ForwardingState state) throws IOException {
            log.add(name + " " + state.addresses().size());
            if (!problem.isEmpty()) {
                throw new IOException(problem);
            }
        }

        @Override
        public boolean isForwarding() {
            return isForwarding;
        }

        @Override
        public Map<String, Long> counters() {
            return Map.of("io.rx_packets", 2L);
        }

        @Override
        public Verdict trace(ByteBuffer packet) {
            return new Verdict.Passed();
        }
    }

    private void install(String... more) throws InvalidConfigurationException {
        SortedMap<String, String> keys = new TreeMap<>(TestCluster.keys());
        for (int i = 0; i < more.length; i += 2) {
            keys.put(more[i], more[i + 1]);
        }
        installer.install(
                1, new AgreedState(1, 1, keys, new TreeMap<>(), Set.of(), Set.of(1)), ConfigurationParser.parse(keys));
    }

    /** Otherwise a plane could pass packets to one that does not know their address yet. */
    @Test
    void installsInLowestRankedPlaneFirst() throws InvalidConfigurationException {
        installer.add(new Plane("older"), 10, 1);
        installer.add(new Plane("lowest"), -100, 2);
        installer.add(new Plane("younger"), 10, 3);
        install();
        assertEquals(List.of("lowest 1", "younger 1", "older 1"), log);
        assertEquals(Map.of("io.rx_packets", 6L), installer.counters());
    }

    @Test
    void failingPlaneDoesNotBlockOthers() throws InvalidConfigurationException {
        Plane bad = new Plane("bad");
        bad.problem = "There is no device.";
        installer.add(bad, 0, 1);
        installer.add(new Plane("good"), 1, 2);
        install();
        assertEquals(List.of("bad 1", "good 1"), log);
        assertEquals(Map.of("bad", "There is no device."), installer.problems());
        bad.problem = "";
        install();
        assertEquals(Map.of(), installer.problems());
        bad.problem = "It is gone.";
        install();
        installer.remove(bad);
        assertEquals(Map.of(), installer.problems());
    }

    /** Routers must send packets here only while a plane can forward them. */
    @Test
    void addressIsAnnouncedWhileSomePlaneForwards() throws InvalidConfigurationException {
        Plane bad = new Plane("bad");
        bad.problem = "There is no device.";
        Plane idle = new Plane("idle");
        idle.isForwarding = false;
        installer.add(bad, 0, 1);
        installer.add(idle, 1, 2);
        installer.announcer().setHook("true");
        install();
        assertFalse(installer.announcer().withdrawAll().join());
        idle.isForwarding = true;
        install();
        assertTrue(installer.announcer().withdrawAll().join());
    }

    /** For example, the administrator loads a missing kernel module. */
    @Test
    void retriesFailedPlane() throws InvalidConfigurationException {
        Plane bad = new Plane("bad");
        bad.problem = "There is no device.";
        installer.add(bad, 0, 1);
        installer.add(new Plane("good"), 1, 2);
        install();
        bad.problem = "";
        installer.retry();
        installer.retry();
        assertEquals(List.of("bad 1", "good 1", "bad 1"), log);
        assertEquals(Map.of(), installer.problems());
    }

    @Test
    void installsCurrentStateInAddedPlane() throws InvalidConfigurationException {
        install();
        installer.add(new Plane("late"), 0, 1);
        assertEquals(List.of("late 1"), log);
    }

    @Test
    void stopsForwardingOnStop() throws InvalidConfigurationException {
        installer.add(new Plane("a"), 0, 1);
        install();
        installer.stop();
        assertEquals(List.of("a 1", "a 0"), log);
    }

    @Test
    void persistentPlanesKeepForwardingOnStop() throws InvalidConfigurationException {
        installer.add(new Plane("a"), 0, 1);
        install("persistent", "yes");
        installer.stop();
        assertEquals(List.of("a 1"), log);
    }
}
