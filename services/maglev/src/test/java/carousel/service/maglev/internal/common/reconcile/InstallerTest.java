package carousel.service.maglev.internal.common.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.Verdict;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.InvalidConfigurationException;
import carousel.service.maglev.internal.common.control.TestCluster;
import carousel.service.maglev.internal.common.reconcile.RouteAnnouncer.Announcement;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class InstallerTest {
    private static final InetAddress WEB = Packets.address("192.0.2.10");

    private final List<String> log = new ArrayList<>();
    private final Installer installer =
            new Installer(Runnable::run, new RouteAnnouncer(Runnable::run, () -> 0, Duration.ofSeconds(10)));

    private long epoch;

    /** Records the number of addresses in each installed state. */
    private final class Plane implements DataPlane {
        private final String name;
        String problem = "";
        boolean isForwarding = true;

        /** Null for a plane that keeps the default status. */
        @Nullable
        PlaneStatus status;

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
        public PlaneStatus reconcile(ForwardingState state) {
            return status == null ? DataPlane.super.reconcile(state) : status;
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
        keys.remove("check.web.port");
        for (int i = 0; i < more.length; i += 2) {
            keys.put(more[i], more[i + 1]);
        }
        installer.install(
                1,
                new AgreedState(++epoch, 1, keys, new TreeMap<>(), Set.of(), Set.of(1)),
                ConfigurationParser.parse(keys));
    }

    private List<Problem> problems() {
        return Objects.requireNonNull(installer.condition()).problems();
    }

    private void assertAnnouncement(Announcement expected) {
        assertEquals(Map.of(WEB, expected), installer.announcer().announcements());
    }

    private static PlaneStatus forwarding(boolean outlivesNode) {
        return new PlaneStatus(List.of("eth0"), Set.of(WEB), Set.of(), List.of(), outlivesNode);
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
        assertEquals(List.of(new Problem("bad", "There is no device.")), problems());
        bad.problem = "";
        install();
        assertEquals(List.of(), problems());
        bad.problem = "It is gone.";
        install();
        installer.remove(bad);
        assertEquals(List.of(), problems());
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
        assertAnnouncement(Announcement.WITHDRAWN);
        idle.isForwarding = true;
        install();
        assertAnnouncement(Announcement.ANNOUNCED);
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
        for (int i = 0; i < 2; i++) {
            installer.retry();
            installer.requestReconcile();
        }
        assertEquals(List.of("bad 1", "good 1", "bad 1"), log);
        assertEquals(List.of(), problems());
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

    @Test
    void followsThePlanesStatusWithoutNewState() throws InvalidConfigurationException {
        Plane plane = new Plane("tun");
        installer.add(plane, 0, 1);
        installer.announcer().setHook("true");
        install();
        assertAnnouncement(Announcement.ANNOUNCED);
        plane.status =
                new PlaneStatus(List.of("maglev"), Set.of(WEB), Set.of(WEB), List.of("Forwarding is off."), false);
        installer.requestReconcile();
        assertAnnouncement(Announcement.WITHDRAWN);
        assertEquals(new Problem("tun", "Forwarding is off."), problems().get(0));
        plane.status = forwarding(false);
        installer.requestReconcile();
        assertAnnouncement(Announcement.ANNOUNCED);
        assertEquals(List.of(), problems());
        assertEquals(List.of("tun 1"), log, "the state is installed once");
    }

    @Test
    void withdrawsOnStopIfNoPersistentPlaneForwards() throws InvalidConfigurationException {
        Plane plane = new Plane("tun");
        plane.status = forwarding(false);
        installer.add(plane, 0, 1);
        installer.announcer().setHook("true");
        install("persistent", "yes");
        assertEquals("persistent", problems().get(0).subject());
        installer.stop();
        installer.requestReconcile();
        assertAnnouncement(Announcement.WITHDRAWN);
    }

    @Test
    void staysAnnouncedOnStopAfterPersistentPlaneIsUnregistered() throws InvalidConfigurationException {
        Plane tun = new Plane("tun");
        tun.status = forwarding(false);
        Plane xdp = new Plane("xdp");
        xdp.status = forwarding(true);
        installer.add(tun, 0, 1);
        installer.add(xdp, 1, 2);
        installer.announcer().setHook("true");
        install("persistent", "yes");
        installer.remove(xdp);
        installer.stop();
        assertAnnouncement(Announcement.ANNOUNCED);
    }

    @Test
    void reportsFailingStep() throws InvalidConfigurationException {
        installer.add(new Plane("a"), 0, 1);
        installer.addStep(readiness -> {
            throw new IllegalStateException("broken");
        });
        install();
        assertTrue(problems().get(0).message().contains("broken"));
    }

    @Test
    void planesStopAlthoughAStepFails() throws InvalidConfigurationException {
        installer.add(new Plane("tun"), 0, 1);
        installer.addStep(new ReconcileStep() {
            @Override
            public List<Problem> reconcile(AddressReadiness readiness) {
                return List.of();
            }

            @Override
            public boolean release(boolean keepsForwarding) {
                throw new IllegalStateException("broken");
            }
        });
        install();

        installer.stop();

        assertEquals(List.of("tun 1", "tun 0"), log);
    }

    @Test
    void addressStaysForTheFlowsOfTheLastDrainingBackend() throws InvalidConfigurationException {
        installer.add(new Plane("a"), 0, 1);
        installer.announcer().setHook("true");
        install("pool.web.backends", "10.77.0.11", "pool.web.backend.10.77.0.11.state", "draining");
        assertAnnouncement(Announcement.ANNOUNCED);
        assertEquals(AddressReadiness.Status.READY, readiness().forOwner(WEB));
        assertTrue(problems().get(0).message().contains("only the flows of draining backends continue"));
        install("pool.web.backends", "10.77.0.11", "pool.web.backend.10.77.0.11.state", "disabled");
        assertAnnouncement(Announcement.WITHDRAWN);
    }

    private AddressReadiness readiness() {
        return Objects.requireNonNull(installer.condition()).readiness();
    }

    @Test
    void nodeWithFailedTunIsTheLastResort() throws InvalidConfigurationException {
        Plane tun = new Plane("tun");
        tun.status = PlaneStatus.failed("There is no device.");
        Plane xdp = new Plane("xdp");
        xdp.status = forwarding(false);
        installer.add(tun, 0, 1);
        installer.add(xdp, 1, 2);
        install();
        assertEquals(AddressReadiness.Status.READY, readiness().forOwner(WEB));
        assertTrue(readiness().isLastResort(WEB));
        tun.status = forwarding(false);
        installer.requestReconcile();
        assertFalse(readiness().isLastResort(WEB));
        assertEquals(List.of(), problems());
    }
}
