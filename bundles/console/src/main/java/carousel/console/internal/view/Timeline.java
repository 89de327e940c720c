package carousel.console.internal.view;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.text.log.Futures;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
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

    public record Event(long epochMillis, Kind kind, boolean trouble, String text) {}

    private final InstantSource clock;
    private final Deque<Event> events = new ArrayDeque<>();
    private long revision;
    private boolean quorate;

    public Timeline(InstantSource clock) {
        this.clock = clock;
        revision = clock.millis(); // so revisions do not repeat after a restart
    }

    public synchronized void add(Kind kind, boolean trouble, String text) {
        if (events.size() == MAX_EVENTS) {
            events.removeFirst();
        }
        events.add(new Event(
                clock.millis(), kind, trouble, text.substring(0, Math.min(text.length(), MAX_TEXT_CHARACTERS))));
        revision++;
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
            add(Kind.QUORUM, !quorate, quorate ? "Quorum gained" : "Quorum lost");
        }
    }

    @Override
    public void membershipChanged(MembershipChange change) {
        add(
                Kind.MEMBERSHIP,
                !change.left().isEmpty(),
                "Ring " + change.ring() + nodes("; members: ", change.members()) + nodes("; joined: ", change.joined())
                        + nodes("; left: ", change.left()));
    }

    private static String nodes(String prefix, List<Integer> ids) {
        return ids.isEmpty()
                ? ""
                : ids.stream().map(Integer::toUnsignedString).collect(Collectors.joining(", ", prefix, ""));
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
