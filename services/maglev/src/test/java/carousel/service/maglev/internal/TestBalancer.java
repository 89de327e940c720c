package carousel.service.maglev.internal;

import carousel.api.cmap.CmapValue;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.FakeNode;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import carousel.service.maglev.internal.common.control.MaglevService;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.common.reconcile.RouteAnnouncer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/** The maglev service of a single node, with a memory plane. */
final class TestBalancer implements AutoCloseable {
    final FakeNode node;
    final FakeIcmap map = new FakeIcmap();
    final MemoryPlane plane;
    final Installer installer;
    final MaglevService service;
    private final List<Runnable> blockedTasks = new ArrayList<>();
    private Executor installerThread = Runnable::run;

    TestBalancer() {
        this(Map.of());
    }

    /** {@code fileKeys} are those of corosync.conf. They do not reach the map. */
    TestBalancer(Map<String, String> fileKeys) {
        node = new FakeNode(1, KeyOnlyConfiguration.of(Path.of("corosync.conf"), fileKeys)) {
            @Override
            public Path stateDirectory() {
                return Path.of("/nonexistent"); // the tests set the hash key
            }
        };
        plane = new MemoryPlane(node.loop::nanoTime);
        installer = new Installer(
                task -> installerThread.execute(task),
                new RouteAnnouncer(Runnable::run, node.loop::nanoTime, Duration.ofSeconds(10)));
        service = new MaglevService(installer, Runnable::run);
        installer.add(plane, 0, 1);
        service.attach(node);
        service.bindMap(map);
        SimulatedGroup group = new SimulatedGroup(1, 1);
        group.runOn(node.loop);
        service.bindCpg(group.cpg(1));
    }

    /** One address and three backends, with the hash key of the reference's examples. */
    void configure() {
        set("hash_key", "000102030405060708090a0b0c0d0e0f");
        set("tunnel.1", "10.99.0.1");
        set("vip.web.addr", "192.0.2.10");
        set("vip.web.port", "80");
        set("pool.web.backends", "10.77.0.11 10.77.0.12 10.77.0.13");
        node.loop.advanceMillis(500);
    }

    void blockInstaller() {
        installerThread = blockedTasks::add;
    }

    void resumeInstaller() {
        installerThread = Runnable::run;
        blockedTasks.forEach(Runnable::run);
        blockedTasks.clear();
    }

    void set(String key, String value) {
        map.set("maglev." + key, CmapValue.of(value));
    }

    @Override
    public void close() {
        service.detach();
    }
}
