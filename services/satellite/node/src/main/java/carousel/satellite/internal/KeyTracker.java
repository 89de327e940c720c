package carousel.satellite.internal;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapEvent.Kind;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.common.log.Futures;
import carousel.satellite.link.Call;
import carousel.satellite.link.Result;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's cmap tracker. It remembers the tracked values, reads them again from each new parent, and reports the
 * differences. Use it on the event loop only.
 */
final class KeyTracker {
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** The remembered values need every change, whichever kinds the client wants. */
    private static final int ALL_KINDS =
            Arrays.stream(Kind.values()).mapToInt(Kind::number).sum();

    private final Call.Track call;
    private final EventLoop loop;
    private final ParentLink parent;
    private final Consumer<CmapEvent> client;
    private final Map<String, CmapValue> values = new HashMap<>();

    /** The keys whose differences were reported. The parent's event about the same change can still arrive. */
    private final Set<String> reportedEarly = new HashSet<>();

    /** The keys that have had an event since the running read began, or null if there is no such read. */
    private @Nullable Set<String> changedDuringRead;

    private @Nullable LoopTimer retry;

    /** Whether {@link #values} has ever been complete. */
    private boolean hasValues;

    /** Whether the client may have missed changes. */
    private boolean hasGap;

    private boolean hasWarned;

    KeyTracker(Call.Track call, EventLoop loop, ParentLink parent, Consumer<CmapEvent> client) {
        this.call = call;
        this.loop = loop;
        this.parent = parent;
        this.client = client;
    }

    /** Registers the tracker on the current parent, and then reads the keys. Repeats both until they succeed. */
    void register() {
        Set<String> changed = new HashSet<>();
        changedDuringRead = changed;
        Call track = new Call.Track(call.track(), call.map(), call.key(), call.isPrefix(), ALL_KINDS);
        Futures.whenDone(parent.request(track).thenCompose(this::read), LOG, "Tracking a key", (present, failure) -> {
            if (!isCurrent(changed)) {
                return;
            }
            if (present != null) {
                compare(present, changed);
            } else if (failure != null) {
                failed(failure);
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // Each read has a set of its own, and equal contents say nothing.
    private boolean isCurrent(Set<String> changed) {
        return changedDuringRead == changed;
    }

    private CompletableFuture<Map<String, CmapValue>> read(Result registration) {
        // If the satellite has lost the right to read the keys, the client sees them deleted.
        boolean isDenied = registration instanceof Result.Failed failed && failed.status() == CorosyncStatus.ACCESS;
        if (!(registration instanceof Result.Done || isDenied)) {
            throw ParentKeys.errorOf(registration);
        }
        ParentKeys keys = new ParentKeys(parent);
        return call.isPrefix() ? keys.readAll(call.map(), call.key()) : keys.read(call.map(), call.key());
    }

    private void failed(Throwable failure) {
        interrupt();
        if (!parent.isConnected()) {
            return;
        }
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "Cannot track \"{}\" on the parent, and retrying every second: {}",
                    call.key(),
                    Futures.cause(failure).getMessage());
        }
        retry = loop.newTimer(this::register);
        retry.start(RETRY_NANOS);
    }

    /** Stops until the next {@link #register}, because the parent is lost or the client has closed the tracker. */
    void interrupt() {
        hasGap = true;
        changedDuringRead = null;
        if (retry != null) {
            retry.cancel();
        }
    }

    /** A key that has had an event is skipped, because the event can be newer than the response. */
    private void compare(Map<String, CmapValue> present, Set<String> changed) {
        Set<String> keys = new TreeSet<>(values.keySet());
        keys.addAll(present.keySet());
        keys.removeIf(key -> changed.contains(key) || isOwn(key));
        reportedEarly.clear();
        for (String key : keys) {
            CmapValue before = remember(key, present.get(key));
            if (hasGap && reportDifference(key, before)) {
                reportedEarly.add(key);
            }
        }
        changedDuringRead = null;
        hasValues = true;
        hasGap = false;
    }

    /** Handles an event from the parent. */
    void changed(CmapEvent event) {
        String key = event.key();
        if (isOwn(key)) {
            return;
        }
        CmapValue before = remember(key, event.newValue());
        if (changedDuringRead != null) {
            changedDuringRead.add(key);
        }
        if (reportedEarly.remove(key) || hasGap) {
            reportDifference(key, before); // The event's old value may be one that the client has never seen.
        } else {
            report(event);
        }
    }

    private boolean isOwn(String key) {
        return call.map() == CmapMap.ICMAP && OwnKeys.isOwn(key);
    }

    private @Nullable CmapValue remember(String key, @Nullable CmapValue value) {
        return value == null ? values.remove(key) : values.put(key, value);
    }

    private boolean reportDifference(String key, @Nullable CmapValue before) {
        CmapValue now = values.get(key);
        if (Objects.equals(before, now)) {
            return false;
        }
        if (now == null) {
            report(new CmapEvent(Kind.DELETE, key, null, before));
        } else if (before == null && (hasValues || wants(Kind.ADD))) {
            report(new CmapEvent(Kind.ADD, key, now, null));
        } else if (call.map() == CmapMap.ICMAP || !call.isPrefix()) {
            // Without earlier values, any key may have been modified. Statistics by prefix have no such events.
            report(new CmapEvent(Kind.MODIFY, key, now, before == null ? now : before));
        }
        return true;
    }

    /** Reports a change of a key that the satellite supplies itself, if the tracker covers it. */
    void ownKeyChanged(CmapEvent event) {
        if (call.map() == CmapMap.ICMAP
                && (call.isPrefix()
                        ? event.key().startsWith(call.key())
                        : event.key().equals(call.key()))) {
            report(event);
        }
    }

    private void report(CmapEvent event) {
        if (wants(event.kind())) {
            client.accept(event);
        }
    }

    private boolean wants(Kind kind) {
        return (call.kinds() & kind.number()) != 0;
    }
}
