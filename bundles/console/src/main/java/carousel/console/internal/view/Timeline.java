package carousel.console.internal.view;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.common.log.Futures;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The recent events of one node. Thread-safe. */
public final class Timeline implements QuorumListener, BundleListener {
    static final int MAX_EVENTS = 200;
    private static final int MAX_TEXT_CHARACTERS = 500;
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");

    public enum Kind {
        MEMBERSHIP,
        QUORUM,
        LINK,
        RELOAD,
        BUNDLE,
        ACT
    }

    /** Refines the kind {@code ACT}. */
    public enum Category {
        NONE,
        OWNER,
        PROBLEM
    }

    /**
     * An event.
     *
     * @param departedNode the node whose exit from the ring the event explains, or 0. Then {@code trouble} is false if
     *     the exit was intended
     */
    public record Event(
            long epochMillis, Kind kind, boolean trouble, String text, int departedNode, Category category) {

        public Event(long epochMillis, Kind kind, boolean trouble, String text, int departedNode) {
            this(epochMillis, kind, trouble, text, departedNode, Category.NONE);
        }

        public Event(long epochMillis, Kind kind, boolean trouble, String text) {
            this(epochMillis, kind, trouble, text, 0);
        }

        public Event withText(String other) {
            return new Event(epochMillis, kind, trouble, other, departedNode, category);
        }
    }

    private final InstantSource clock;
    private final Instant start;
    private final Deque<Event> events = new ArrayDeque<>();
    private long revision;
    private boolean quorate;
    private boolean hasLostQuorum;

    public Timeline(InstantSource clock) {
        this.clock = clock;
        start = clock.instant();
        revision = clock.millis(); // so revisions do not repeat after a restart
    }

    /** Adds an event that happens now, and returns it. */
    public Event add(Kind kind, boolean trouble, String text) {
        return add(new Event(clock.millis(), kind, trouble, text));
    }

    void add(Category category, boolean trouble, String text) {
        add(new Event(clock.millis(), Kind.ACT, trouble, text, 0, category));
    }

    synchronized Event add(Event event) {
        if (events.size() == MAX_EVENTS) {
            // One outage can cause hundreds of problems, which must not displace the event that explains it.
            List<Event> ofServices = events.stream()
                    .filter(old -> old.category() != Category.NONE)
                    .toList();
            events.remove(ofServices.size() > MAX_EVENTS / 2 ? ofServices.get(0) : events.getFirst());
        }
        events.add(
                event.withText(event.text().substring(0, Math.min(event.text().length(), MAX_TEXT_CHARACTERS))));
        revision++;
        return events.getLast();
    }

    /** Puts events from before the console's start ahead of the others, as far as there is capacity. */
    synchronized void addEarlier(List<Event> earlier) {
        earlier.reversed().stream().limit(MAX_EVENTS - events.size()).forEach(events::addFirst);
        revision++;
    }

    /** Returns whether the console has started within this time. */
    boolean isYoungerThan(Duration age) {
        return clock.instant().isBefore(start.plus(age));
    }

    public synchronized List<Event> events() {
        return List.copyOf(events);
    }

    public synchronized long revision() {
        return revision;
    }

    @Override
    public synchronized void quorumChanged(QuorumState state) {
        if (state.quorate() != quorate) {
            quorate = state.quorate();
            hasLostQuorum |= !quorate;
            if (hasLostQuorum) { // A node that starts only joins the quorum, which the cluster may have had all along.
                add(Kind.QUORUM, !quorate, quorate ? "Quorum gained" : "Quorum lost");
            }
        }
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        String what = switch (event.getType()) {
            case BundleEvent.INSTALLED -> "installed";
            case BundleEvent.STARTED -> "started";
            case BundleEvent.STOPPED -> "stopped";
            case BundleEvent.UPDATED -> "updated";
            case BundleEvent.UNINSTALLED -> "uninstalled";
            default -> "";
        };
        if (!what.isEmpty()) {
            add(Kind.BUNDLE, false, InstalledBundle.nameOf(event.getBundle()) + " " + what);
        }
    }

    /** Records every configuration reload, whichever node requested it, until the returned tracker is closed. */
    public CmapTrack trackReloads(Cmap cmap) {
        return cmap.track(CmapMap.ICMAP, "config.reload_in_progress", Set.of(CmapEvent.Kind.MODIFY), event -> {
            if (CmapValue.unsigned8(0).equals(event.newValue())) {
                Futures.whenDone(
                        cmap.get(CmapMap.ICMAP, "config.reload_error_message"),
                        LOG,
                        "Recording a reload",
                        (error, absent) -> add(
                                Kind.RELOAD,
                                error != null,
                                error == null ? "corosync.conf reloaded" : "Reload rejected: " + error));
            }
        });
    }
}
