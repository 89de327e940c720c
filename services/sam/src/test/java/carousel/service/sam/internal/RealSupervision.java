package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.Cpg;
import carousel.api.internal.NodeNames;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.quorum.QuorumState;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.sam.internal.application.Handover;
import carousel.service.sam.internal.application.HandoverFormat;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.host.LocalHost;
import carousel.service.sam.internal.io.SupervisorLoop;
import carousel.service.sam.internal.singleton.SupervisorServices;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.placement.PlacementSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A supervision with real processes, on the only node of a cluster. Its application is named {@code app}. */
final class RealSupervision {
    private final Path directory;
    private final AtomicLong highestToken = new AtomicLong();
    private final NodeLease lease = new NodeLease(System::nanoTime);
    private volatile boolean isQuorate = true;
    private volatile long ringSequence = 4;
    volatile BalancerStatus balancer = BalancerStatus.NONE;
    private SupervisorLoop loop;
    private Supervision supervision;

    RealSupervision(Path directory) throws IOException {
        this.directory = directory;
        loop = new SupervisorLoop();
        supervision = open(loop, List.of());
    }

    private Supervision open(SupervisorLoop on, List<Handover> handovers) throws IOException {
        Cpg cpg = newCpg();
        SupervisorServices services = new SupervisorServices(
                () -> null,
                () -> new QuorumState(true, isQuorate, new RingId(1, ringSequence), List.of(1)),
                () -> isQuorate,
                lease,
                () -> cpg,
                () -> highestToken,
                () -> CompletableFuture.completedFuture(balancer),
                () -> null,
                () -> {},
                () -> {},
                () -> {});
        Supervision opened = new Supervision(directory.resolve("sam"), directory.resolve("run"), on, services);
        on.execute(() -> {
            opened.resume(handovers);
            opened.singletons().configure(new PlacementSettings(1, Set.of(1), NodeNames.NONE), false);
        });
        return opened;
    }

    /** Returns the service of node 1. The group has a silent client, which is an observer. */
    private static Cpg newCpg() {
        SimulatedGroup group = new SimulatedGroup(1, 2);
        group.cpg(2, 4711).join(InternalGroup.SUPERVISORS.groupName(), (sender, message) -> {});
        group.settle();
        group.runOn(new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>()));
        return group.cpg(1, 1 << 30);
    }

    void setQuorate(boolean next) {
        isQuorate = next;
        supervision.singletons().servicesChanged();
    }

    /** Sets the end of the lease. The quorum does not change, as if the JVM were frozen when the lease ends. */
    void setLease(long remainingMillis) {
        FailoverTimes times = new FailoverTimes(Guarantee.LEASE, 3000, 3800, 3800, 0, 0);
        lease.update(new Lease(times, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(remainingMillis), 4));
        supervision.singletons().servicesChanged();
    }

    /** Restarts the node in a ring with this sequence number. Only the state directory survives. */
    void restartNode(long sequence) throws IOException {
        close();
        highestToken.set(0);
        ringSequence = sequence;
        loop = new SupervisorLoop();
        supervision = open(loop, List.of());
    }

    /** Runs an action on the supervisor's event loop. */
    CompletableFuture<Void> submit(Consumer<Supervisor> action) {
        return CompletableFuture.runAsync(() -> action.accept(supervision.supervisor()), loop);
    }

    /** Blocks the placement's event loop until a future completes, so that it cannot stop an instance. */
    void blockPlacement(CompletableFuture<Void> until) {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        loop.call(() -> supervision.singletons().placement()).join().refresh(() -> {
            blocked.complete(null);
            until.join();
            return null;
        });
        blocked.join();
    }

    void restart() {
        loop.call(() -> supervision.singletons().start("app", true)).join();
    }

    void start() {
        loop.call(() -> supervision.singletons().start("app", false)).join();
    }

    void stop() {
        loop.call(() -> supervision.supervisor().stop("app")).join();
    }

    List<Problem> problems() {
        return CompletableFuture.supplyAsync(() -> supervision.problems(), loop).join();
    }

    /** Makes the floating section www follow the application. */
    void configureAddress() {
        configureKeys(Map.of("maglev.floating.www.application", "app"));
    }

    /** Applies keys outside the application's section. As in a reload, the placement is notified afterwards. */
    void configureKeys(Map<String, String> keys) {
        submit(supervisor -> {
                    supervision.singletons().configureKeys(new TreeMap<>(keys));
                    supervision.singletons().applicationsChanged();
                })
                .join();
    }

    Optional<MaintenanceState> confirmedModes() {
        return supervision.singletons().confirmedModes();
    }

    /** Applies the lines of a section, as a reload does. */
    void configure(String... lines) throws IOException {
        Map<String, String> keys = new HashMap<>(Map.of("name", "app"));
        Stream.of(lines).map(line -> line.split(": ", 2)).forEach(pair -> keys.put(pair[0], pair[1]));
        Application application =
                ApplicationKeys.parse(keys, new LocalHost(directory.resolve("sam"), directory)::javaCommand);
        SamConfiguration configuration = new SamConfiguration(List.of(application), new TreeMap<>());
        submit(supervisor -> supervision.singletons().configureApplications(configuration))
                .join();
    }

    /** Changes a maintenance mode of the application. */
    void request(MaintenanceRequest.Action action) {
        begin(action).join();
    }

    CompletableFuture<?> begin(MaintenanceRequest.Action action) {
        return loop.call(() -> supervision.singletons().placement())
                .thenCompose(placement -> placement.change(new MaintenanceRequest(action, "app", 1, false)));
    }

    ApplicationStatus status() {
        return CompletableFuture.supplyAsync(
                        () -> supervision.supervisor().status().get(0), loop)
                .join();
    }

    List<String> output() throws IOException {
        Path file = directory.resolve("sam/app/output.log");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    void await(Callable<Boolean> condition) throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.call()) {
            assertTrue(System.nanoTime() < endNanos, "Timed out. The output is " + output());
            Thread.sleep(10);
        }
    }

    /** Replaces the supervision, as an update of the bundle does. */
    void update() throws IOException {
        List<Handover> handovers = new ArrayList<>();
        supervision.plannedStop().beginBundleStop();
        supervision.plannedStop().await();
        loop.execute(supervision::closeSocket);
        loop.close(() -> handovers.addAll(supervision.supervisor().handOver()));
        supervision.close();
        loop = new SupervisorLoop();
        supervision = open(
                loop,
                handovers.stream()
                        .map(each -> HandoverFormat.decode(each.name(), HandoverFormat.encode(each)))
                        .toList());
    }

    void close() {
        loop.call(() -> supervision.supervisor().stopAll(100)).join();
        loop.close(supervision::closeSocket);
        supervision.close();
    }
}
