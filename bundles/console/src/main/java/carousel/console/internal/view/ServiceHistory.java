package carousel.console.internal.view;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.ProblemChange;
import carousel.api.internal.diagnosis.ProblemListener;
import carousel.common.concurrent.SerialExecutor;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the changes of owners and of problems to the timeline, whether or not a page is open. Thread-safe. */
public final class ServiceHistory implements ProblemListener {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final String SINGLETON = "runtime.sam.owner.";
    private static final String NO_OWNER = "0";
    private static final String FLOATING = "runtime.maglev.served.";

    /** The time in which a node reports the problems that are older than its start. */
    private static final Duration FIRST_REPORTS = Duration.ofSeconds(15);

    private final Timeline timeline;
    private final Supplier<NodeNames> names;
    private final int localId;
    private final Executor executor;

    /** The last value of each key, which is empty after its deletion. Used only on the executor. */
    private final Map<String, String> values = new HashMap<>();

    /** Creates a history. The executor runs the calls of {@code names}, which may block. */
    public ServiceHistory(Timeline timeline, Supplier<NodeNames> names, int localId, Executor executor) {
        this.timeline = timeline;
        this.names = names;
        this.localId = localId;
        this.executor = new SerialExecutor(executor, failure -> LOG.debug("Cannot record an owner", failure));
    }

    /** Records each change of an owner until the returned trackers are closed. */
    public List<CmapTrack> trackOwners(Cmap cmap) {
        return Stream.of(SINGLETON, FLOATING).map(prefix -> track(cmap, prefix)).toList();
    }

    private CmapTrack track(Cmap cmap, String prefix) {
        CmapTrack track = cmap.trackAll(
                CmapMap.ICMAP,
                prefix,
                EnumSet.allOf(CmapEvent.Kind.class),
                event -> keyChanged(event.key(), event.kind() == CmapEvent.Kind.DELETE ? null : event.newValue()));
        Futures.logFailureAtDebug(
                cmap.entries(CmapMap.ICMAP, prefix).thenAccept(entries -> entries.forEach(this::keyFound)),
                LOG,
                "Reading the owners");
        return track;
    }

    void keyFound(String key, CmapValue value) {
        executor.execute(() -> {
            if (!value.toString().equals(NO_OWNER)) {
                values.putIfAbsent(key, value.toString());
            }
        });
    }

    void keyChanged(String key, @Nullable CmapValue value) {
        executor.execute(() -> record(key, value == null ? "" : value.toString()));
    }

    private void record(String key, String value) {
        if (key.startsWith(SINGLETON) && !values.containsKey(key) && !value.equals(Integer.toUnsignedString(localId))) {
            // A node that starts knows no owner at first, and then learns of one. Neither is a change in the cluster.
            if (!value.equals(NO_OWNER)) {
                values.put(key, value);
            }
            return;
        }
        if (value.equals(values.put(key, value))) {
            return;
        }
        if (key.startsWith(FLOATING)) {
            String verb = value.isEmpty() ? " was released by " : " is served by ";
            addOwner(
                    false,
                    "Floating address " + key.substring(FLOATING.length()) + verb
                            + names.get().name(localId));
        } else {
            String singleton = "Singleton " + key.substring(SINGLETON.length());
            switch (value) {
                case "" -> addOwner(false, singleton + " was removed");
                case NO_OWNER -> addOwner(true, singleton + " has no owner");
                default ->
                    addOwner(false, singleton + " is owned by " + names.get().name(Integer.parseUnsignedInt(value)));
            }
        }
    }

    private void addOwner(boolean isTrouble, String text) {
        timeline.add(Timeline.Category.OWNER, isTrouble, text);
    }

    @Override
    public void problemChanged(ProblemChange change) {
        Problem problem = change.problem();
        String prefix = switch (change.state()) {
            case DETECTED ->
                switch (problem.severity()) {
                    case CRITICAL -> "Critical";
                    case WARNING -> "Warning";
                    case NOTE -> "Note";
                };
            case CHANGED -> "Changed to " + problem.severity().label();
            case CLEARED -> "Cleared";
        };
        boolean mayBeOld = change.state() == ProblemChange.State.DETECTED && timeline.isYoungerThan(FIRST_REPORTS);
        timeline.add(
                Timeline.Category.PROBLEM,
                problem.isFault() && change.state() != ProblemChange.State.CLEARED,
                prefix + (mayBeOld ? ", found at startup: " : ": ") + problem.message());
    }
}
