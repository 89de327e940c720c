package carousel.engine.internal.health;

import carousel.api.CorosyncException;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.Icmap;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.diagnosis.ProblemChange;
import carousel.api.internal.diagnosis.ProblemListener;
import carousel.api.node.Node;
import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;

/**
 * Calls each {@link ProblemListener}. A problem source can only be queried, so this class takes samples: soon after a
 * change of members, owners or the configuration, and otherwise at a low rate. It does so only while the node is
 * ready and has a listener.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class ProblemWatch {
    private static final Logger LOG = SubsystemLog.of("MAIN");
    private static final long IDLE_PERIOD_MILLIS = 10_000;
    private static final long SETTLING_PERIOD_MILLIS = 2500;

    /** Lets the services react to an event, and lets a burst of events share one sample. */
    private static final long EVENT_DELAY_MILLIS = 500;

    private static final List<String> EVENT_PREFIXES =
            List.of("runtime.members.", "runtime.sam.", "runtime.maglev.served.", "config.reload_in_progress");

    private final HealthComponent health;
    private final ScheduledThreadPoolExecutor thread = ThreadPools.timer("carousel-problems");
    private final Map<Icmap, List<CmapTrack>> tracks = new ConcurrentHashMap<>();

    /** Changed only on the thread. */
    private final Set<ProblemListener> listeners = new CopyOnWriteArraySet<>();

    // Used only on the thread.
    private ProblemHistory history = new ProblemHistory();
    private Future<?> nextSample = CompletableFuture.completedFuture(null);
    private long nextSampleNanos;

    @Activate
    public ProblemWatch(
            @Reference HealthComponent health, @Reference(target = "(" + Node.READY + "=true)") Node readyNode) {
        this.health = health;
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        thread.setRemoveOnCancelPolicy(true);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindListener(ProblemListener listener) {
        thread.execute(() -> {
            listeners.add(listener);
            history.reported()
                    .forEach(problem -> call(listener, new ProblemChange(ProblemChange.State.DETECTED, problem)));
            sampleWithin(EVENT_DELAY_MILLIS);
        });
    }

    void unbindListener(ProblemListener listener) {
        thread.execute(() -> listeners.remove(listener));
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMap(Icmap map) {
        tracks.put(
                map,
                EVENT_PREFIXES.stream()
                        .map(prefix -> map.trackAll(
                                prefix,
                                EnumSet.allOf(CmapEvent.Kind.class),
                                this::executeIfListening,
                                event -> sampleWithin(EVENT_DELAY_MILLIS)))
                        .toList());
    }

    void unbindMap(Icmap map) {
        List<CmapTrack> open = tracks.remove(map);
        if (open != null) {
            open.forEach(CmapTrack::close);
        }
    }

    @Deactivate
    void deactivate() {
        thread.shutdownNow();
    }

    /** Keeps a node without listeners from starting the thread. */
    private void executeIfListening(Runnable task) {
        if (!listeners.isEmpty()) {
            thread.execute(task);
        }
    }

    private void sampleWithin(long delayMillis) {
        long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis);
        if (nextSample.isDone() || dueNanos - nextSampleNanos < 0) {
            nextSample.cancel(false);
            nextSampleNanos = dueNanos;
            nextSample = thread.schedule(
                    Futures.loggingFailure(LOG, "Sampling the problems", this::sample),
                    delayMillis,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void sample() {
        nextSample = CompletableFuture.completedFuture(null);
        if (listeners.isEmpty()) {
            history = new ProblemHistory();
            return;
        }
        try {
            for (ProblemChange change : history.update(health.localProblems(), System.nanoTime())) {
                listeners.forEach(listener -> call(listener, change));
            }
        } catch (CorosyncException e) {
            LOG.debug("Cannot sample the problems of the node, which may be stopping", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            // Nodes with synchronised clocks sample together, so the console can merge their reports of one problem.
            sampleWithin(
                    history.isSettling()
                            ? SETTLING_PERIOD_MILLIS
                            : IDLE_PERIOD_MILLIS - System.currentTimeMillis() % IDLE_PERIOD_MILLIS);
        }
    }

    private static void call(ProblemListener listener, ProblemChange change) {
        try {
            listener.problemChanged(change);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("A listener for problems has failed.", e);
        }
    }
}
