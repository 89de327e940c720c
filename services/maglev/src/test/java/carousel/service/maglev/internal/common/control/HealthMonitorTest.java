package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.ManualLoop;
import carousel.service.maglev.internal.common.agreement.HealthResults;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.InvalidConfigurationException;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.health.BackendProber;
import carousel.service.maglev.internal.common.health.CheckResult;
import carousel.service.maglev.internal.common.health.Probe;
import carousel.service.maglev.internal.common.reconcile.HealthFinding;
import carousel.service.maglev.internal.common.reconcile.HealthFinding.Basis;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The tests supply the results of the checks. */
class HealthMonitorTest {
    private static final String FIRST = "web 10.77.0.11";

    private final ManualLoop loop = new ManualLoop();
    private final Queue<Consumer<CheckResult>> pending = new ArrayDeque<>();
    private final List<HealthResults> reported = new ArrayList<>();
    private final BackendProber prober = new BackendProber() {
        @Override
        public void check(Probe probe, Consumer<CheckResult> answer) {
            pending.add(answer);
        }

        @Override
        public void findLocal(Set<InetAddress> addresses, Consumer<Set<InetAddress>> answer) {}
    };
    private final HealthMonitor monitor = new HealthMonitor(1, loop, prober, reported::add, findings -> {});

    private static MaglevSettings configuration(String... changes) throws InvalidConfigurationException {
        TreeMap<String, String> keys = new TreeMap<>(Map.of(
                "pool.web.backends", "10.77.0.11",
                "pool.other.backends", "10.77.0.11",
                "pool.other.check", "web",
                "check.web.port", "80",
                "check.web.fall", "2",
                "check.web.rise", "3"));
        for (int i = 0; i < changes.length; i += 2) {
            keys.put(changes[i], changes[i + 1]);
        }
        return ConfigurationParser.parse(keys);
    }

    /** Completes the pending check and advances by one interval. */
    private void completeCheck(boolean isAlive) {
        assertEquals(1, pending.size(), "an address is asked once for all pools");
        pending.remove().accept(isAlive ? CheckResult.PASSED : CheckResult.failed("HTTP status 503"));
        loop.advanceMillis(2000);
    }

    private HealthResults last() {
        return reported.get(reported.size() - 1);
    }

    @Test
    void changesStateAfterConsecutiveResults() throws InvalidConfigurationException {
        monitor.apply(configuration());
        assertEquals(List.of(), reported, "nothing is known yet");
        completeCheck(true);
        assertEquals(List.of(new HealthResults(Set.of(), true)), reported);
        completeCheck(false);
        completeCheck(true);
        completeCheck(false);
        assertEquals(1, reported.size());
        completeCheck(false);
        assertEquals(new HealthResults(Set.of(FIRST), true), last());
        completeCheck(true);
        completeCheck(true);
        assertEquals(2, reported.size());
        completeCheck(true);
        assertEquals(new HealthResults(Set.of(), true), last());
    }

    @Test
    void appliesFirstResultImmediately() throws InvalidConfigurationException {
        monitor.apply(configuration());
        completeCheck(false);
        assertEquals(List.of(new HealthResults(Set.of(FIRST), true)), reported);
    }

    @Test
    void doesNotStartCheckWhileOneIsPending() throws InvalidConfigurationException {
        monitor.apply(configuration());
        loop.advanceMillis(20_000);
        assertEquals(1, pending.size());
    }

    @Test
    void keepsStateWhenSettingsChange() throws InvalidConfigurationException {
        monitor.apply(configuration());
        completeCheck(false);
        Consumer<CheckResult> late = pending.remove();
        monitor.apply(configuration("check.web.interval_ms", "1000"));
        late.accept(CheckResult.PASSED);
        assertEquals(1, reported.size(), "the old question is void");
        assertEquals(1, pending.size(), "the new backend is checked immediately");
        completeCheck(true);
        completeCheck(true);
        assertEquals(1, reported.size(), "it has to rise as before");
        completeCheck(true);
        assertEquals(new HealthResults(Set.of(), true), last());
    }

    @Test
    void forgetsRemovedBackend() throws InvalidConfigurationException {
        monitor.apply(configuration());
        completeCheck(false);
        monitor.apply(configuration("pool.web.backends", "", "pool.other.backends", ""));
        assertEquals(new HealthResults(Set.of(), true), last());
        assertEquals(0, loop.runningTimers());
    }

    @Test
    void reportsNothingAfterStop() throws InvalidConfigurationException {
        monitor.apply(configuration());
        monitor.stop();
        pending.remove().accept(CheckResult.failed("no response"));
        assertEquals(List.of(), reported);
        assertEquals(0, loop.runningTimers());
    }

    @Test
    void keepsReasonUntilBackendRises() throws InvalidConfigurationException {
        monitor.apply(configuration());
        assertEquals(Map.of(), monitor.findings());
        completeCheck(false);
        completeCheck(true);
        assertEquals(Map.of(FIRST, new HealthFinding(false, "HTTP status 503")), monitor.findings());
        completeCheck(true);
        completeCheck(true);
        assertEquals(Map.of(FIRST, new HealthFinding(true, "")), monitor.findings());
    }

    private List<Basis> failToRun() {
        pending.remove().accept(CheckResult.unavailable("no such file"));
        loop.advanceMillis(2000);
        return monitor.findings().values().stream().map(HealthFinding::basis).toList();
    }

    @Test
    void verdictExpiresAfterFallAttemptsThatCannotRun() throws InvalidConfigurationException {
        monitor.apply(configuration());
        assertEquals(List.of(Basis.NONE), failToRun());
        completeCheck(true);
        assertEquals(List.of(Basis.RECENT), failToRun());
        assertEquals(List.of(Basis.STALE), failToRun());
        completeCheck(true);
        assertEquals(List.of(Basis.RECENT), failToRun());
    }

    @Test
    void doesNotVoteOnCheckOfFloatingAddress() throws InvalidConfigurationException {
        monitor.apply(configuration(
                "pool.web.backends",
                "",
                "pool.other.backends",
                "",
                "floating.a.addr",
                "192.0.2.7",
                "floating.a.check",
                "web"));
        completeCheck(false);
        assertEquals(new HealthResults(Set.of(), true), last());
        assertEquals(
                Map.of("floating/a/web 127.0.0.1", new HealthFinding(false, "HTTP status 503")), monitor.findings());
    }
}
