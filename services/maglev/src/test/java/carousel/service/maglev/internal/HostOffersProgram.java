package carousel.service.maglev.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Sam;
import carousel.api.sam.SingletonStatus;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.FakeNode;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import carousel.service.maglev.internal.common.control.MaglevService;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.common.reconcile.RouteAnnouncer;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Runs one node's balancer in real time, in the network namespace of {@link HostOffersTest}. */
final class HostOffersProgram {
    enum Scenario {
        PLAIN_ADDRESSES,
        SPARE_OF_A_SINGLETON,
        SPARE_OF_A_BALANCED_SINGLETON,
        WITHOUT_CAPABILITY
    }

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int BACKLOG = 4096;

    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    /** Takes tasks from any thread, and runs them on the main thread. */
    private final ManualLoop loop = new ManualLoop() {
        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }
    };

    private final SortedMap<String, String> keys = new TreeMap<>();
    private final Installer installer =
            new Installer(loop, new RouteAnnouncer(loop, loop::nanoTime, Duration.ofSeconds(10)));
    private final MaglevService service = new MaglevService(installer, Runnable::run);
    private final LoadBalancerComponent component = new LoadBalancerComponent(installer, service);
    private final MemoryPlane plane = new MemoryPlane(loop::nanoTime);
    private final Path directory;
    private long advancedNanos = System.nanoTime();
    private volatile State singletonState = State.STANDBY;

    private HostOffersProgram(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] arguments) throws Exception {
        HostOffersProgram program = new HostOffersProgram(Path.of(arguments[1]));
        switch (Scenario.valueOf(arguments[0])) {
            case PLAIN_ADDRESSES -> program.plainAddresses();
            case SPARE_OF_A_SINGLETON -> program.spareOfASingleton();
            case SPARE_OF_A_BALANCED_SINGLETON -> program.spareOfABalancedSingleton();
            case WITHOUT_CAPABILITY -> program.withoutCapability();
        }
    }

    /** Each problem concerns only its own address, and a mere warning concerns none. */
    private void plainAddresses() throws Exception {
        start("""
                floating.good.addr: 192.0.2.10
                floating.weighted.addr: 192.0.2.11
                floating.weighted.check: closed
                floating.weighted.weight.closed: -50
                floating.notifying.addr: 192.0.2.12
                command.notifying.notify_master: /bin/false
                floating.checked.addr: 192.0.2.13
                floating.checked.check: closed
                floating.partial.addr: 192.0.2.14 203.0.113.1
                floating.excluded.addr: 203.0.113.2
                floating.excluded.check: closed
                floating.excluded.priority.1: 0
                """);
        await(
                "checked: BLOCKED [192.0.2.13]",
                "excluded: EXCLUDED []",
                "good: OWNER []",
                "notifying: OWNER []",
                "partial: OWNER [203.0.113.1]",
                "weighted: OWNER []",
                "floating address checked is unusable",
                "floating address good is usable",
                "floating address notifying is usable",
                "floating address partial is unusable",
                "floating address weighted is usable",
                "CRITICAL floating_down checked",
                "CRITICAL floating_down excluded",
                "WARNING load_balancer floating 203.0.113.1",
                "WARNING load_balancer floating checked",
                "WARNING load_balancer floating weighted",
                "WARNING load_balancer notify notifying");
    }

    private void spareOfASingleton() throws Exception {
        String down = "CRITICAL floating_down "; // the owner of the singleton is not in this ring
        try (ServerSocket target = new ServerSocket()) {
            target.bind(new InetSocketAddress(7000), BACKLOG);
            start("""
                    floating.far.addr: 192.0.2.10
                    floating.far.application: db
                    floating.far.check: uplink
                    floating.far.check_addr: 198.51.100.1
                    check.uplink.port: 7000
                    check.uplink.interval_ms: 100
                    floating.own.addr: 192.0.2.11
                    floating.own.application: db
                    floating.own.check: closed script
                    floating.own.check_addr: 192.0.2.1
                    check.script.type: command
                    command.script: /bin/false
                    """);
            await("far: STANDBY []", "own: STANDBY []", down + "far", down + "own");
        }
        String farFails = "WARNING load_balancer floating far";
        await("far: BLOCKED [192.0.2.10]", "own: STANDBY []", down + "far", down + "own", farFails);
        String message = report().own().get(0).message();
        assertTrue(message.startsWith("Load balancer: floating far: The check uplink fails on this node"), message);

        try (ServerSocket target = new ServerSocket()) {
            target.bind(new InetSocketAddress(7000), BACKLOG);
            run("ip", "address", "add", "192.0.2.11/32", "dev", "lo");
            await(
                    "far: STANDBY []",
                    "own: BLOCKED [192.0.2.11]",
                    down + "far",
                    down + "own",
                    "WARNING load_balancer floating 192.0.2.11");
            run("ip", "address", "delete", "192.0.2.11/32", "dev", "lo");

            singletonState = State.RUNNING;
            service.ownerRequirements().applicationsChanged();
            await("far: OWNER []", "own: BLOCKED [192.0.2.11]", down + "own", "WARNING load_balancer floating own");
        }
    }

    /** The backend may be the singleton, so only the node's own inability to forward blocks the spare. */
    private void spareOfABalancedSingleton() throws Exception {
        start("""
                tunnel.1: 192.0.2.1
                vip.web.addr: 192.0.2.10
                pool.web.backends: 127.0.0.1
                pool.web.check: closed
                floating.web.application: db
                """);
        List<String> expected = new ArrayList<>(List.of(
                "web: STANDBY []",
                "virtual address web is unusable",
                "CRITICAL floating_down web",
                "CRITICAL pool_down web",
                "WARNING backend_down web/127.0.0.1",
                "WARNING load_balancer 192.0.2.10"));
        await(expected.toArray(String[]::new));
        installer.remove(plane);
        expected.set(0, "web: BLOCKED []");
        await(expected.toArray(String[]::new));
    }

    private void withoutCapability() throws Exception {
        start("""
                floating.db.addr: 192.0.2.10
                floating.db.application: db
                floating.plain.addr: 192.0.2.11
                """);
        await(
                "db: BLOCKED [192.0.2.10]",
                "plain: BLOCKED [192.0.2.11]",
                "floating address plain is unusable",
                "CRITICAL floating_down db",
                "CRITICAL floating_down plain",
                "NOTE load_balancer ip_nonlocal_bind",
                "WARNING load_balancer floating 192.0.2.10",
                "WARNING load_balancer floating 192.0.2.11");
    }

    /** Starts the balancer with these lines of its section. The check "closed" goes to a port that is not in use. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    private void start(String section) {
        (section + "check.closed.port: 1\n").lines().forEach(line -> {
            String[] parts = line.split(": ", 2);
            keys.put("maglev." + parts[0], parts[1]);
        });
        FakeIcmap map = new FakeIcmap();
        keys.forEach((key, value) -> map.set(key, CmapValue.of(value)));
        installer.add(plane, 0, 1);
        service.attach(new FakeNode(1, KeyOnlyConfiguration.of(Path.of("corosync.conf"), keys), loop) {
            @Override
            public Path stateDirectory() {
                return directory;
            }
        });
        service.bindMap(map);
        SimulatedGroup group = new SimulatedGroup(1, 1);
        group.runOn(loop);
        service.bindCpg(group.cpg(1));
        service.bindSam((Sam) Proxy.newProxyInstance(
                Sam.class.getClassLoader(),
                new Class<?>[] {Sam.class},
                (self, method, arguments) -> method.getName().equals("equals")
                        ? arguments[0] == self
                        : CompletableFuture.completedFuture(List.of(singleton()))));
    }

    private ApplicationStatus singleton() {
        State state = singletonState;
        return new ApplicationStatus(
                "db", state, 1, 0, 0, 0, "", "", new SingletonStatus(state == State.RUNNING ? 1 : 2, 1, ""));
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor());
    }

    /** Runs the loop's next task, if one arrives within a few milliseconds, and the timers that are due. */
    private void step() throws InterruptedException {
        Runnable task = tasks.poll(20, TimeUnit.MILLISECONDS);
        if (task != null) {
            task.run();
        }
        long nowNanos = System.nanoTime();
        loop.advanceNanos(nowNanos - advancedNanos);
        advancedNanos = nowNanos;
    }

    private <T> T result(CompletableFuture<T> future) throws InterruptedException {
        while (!future.isDone()) {
            step();
        }
        return future.join();
    }

    private ServiceReport report() throws InterruptedException {
        return result(component.report(new ServiceReport.Query(1, NodeNames.NONE, keys, MaintenanceState.NONE, true)));
    }

    /** Returns the roles with the blocked addresses, the offers, and the sorted problems. */
    private List<String> summary() throws InterruptedException {
        List<String> lines = new ArrayList<>();
        result(component.status())
                .floating()
                .forEach(floating ->
                        lines.add(floating.name() + ": " + floating.role() + " " + floating.blockedAddresses()));
        ServiceReport report = report();
        lines.addAll(ServiceReportTest.offers(report));
        List<String> problems = new ArrayList<>(ServiceReportTest.problems(report));
        Collections.sort(problems);
        lines.addAll(problems);
        return lines;
    }

    private void await(String... expected) throws InterruptedException {
        long endNanos = System.nanoTime() + TIMEOUT_NANOS;
        List<String> found = summary();
        while (!found.equals(List.of(expected)) && System.nanoTime() - endNanos < 0) {
            step();
            found = summary();
        }
        assertEquals(List.of(expected), found, report().toString());
    }
}
