package carousel.service.sam.internal.singleton.placement;

import carousel.api.loop.EventLoop;
import carousel.api.totem.RingId;
import carousel.common.log.Futures;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Modes;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the maintenance modes. It stores each change, and tracks whether the copy is current. Use only on
 * the placement's event loop.
 *
 * <p>A change is complete when all members of a quorate ring have stored it. Any later quorate ring contains one of
 * them. A node that was away is therefore current once no member of its quorate ring can know more than it does. No
 * timeout replaces that evidence.
 */
public final class MaintenanceReplica {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private static final long STORE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Keeps the modes across restarts of the node. */
    @FunctionalInterface
    public interface Store {
        /** Starts a write without blocking. The future completes when the modes would survive a power loss. */
        CompletableFuture<Void> write(MaintenanceModes modes);
    }

    private final EventLoop loop;
    private final FencingTokens tokens;
    private final Store store;

    /** The singletons that an administrator has allowed to start during the present wait. */
    private final Set<String> overridden = new HashSet<>();

    private Set<Integer> awaitedIds = Set.of();
    private Runnable changed = () -> {};
    private MaintenanceModes modes;
    private MaintenanceModes stored;
    private boolean isStoring;
    private boolean hasStoreFailed;
    private boolean isCurrent;

    /** Creates a copy that starts with the modes on this node's disk. */
    public MaintenanceReplica(EventLoop loop, FencingTokens tokens, MaintenanceModes stored, Store store) {
        this.loop = loop;
        this.tokens = tokens;
        this.store = store;
        this.stored = stored;
        modes = stored;
        tokens.observe(stored.highestRevision());
    }

    /** Sets the action that runs when a write has ended. */
    void onChange(Runnable action) {
        changed = action;
    }

    MaintenanceModes modes() {
        return modes;
    }

    boolean isCurrent() {
        return isCurrent;
    }

    /** Returns why this copy is not good enough to start a singleton, or an empty string. */
    String reasonToWait(String name, PlacementView view) {
        if (isCurrent
                || view.modesOfThisRing().values().stream()
                        .anyMatch(each -> each.overridden().contains(name))) {
            return "";
        }
        return "It may be disabled or frozen, so this node waits for the maintenance modes of "
                + view.settings().names().list(awaitedIds)
                + ". Start the bundle carousel.service.sam there, or run \"carousel cluster enable " + name
                + " --force\" to start it anyway.";
    }

    /** Lets a singleton start although this copy is not current, until this node may have missed further changes. */
    void override(String name) {
        if (!isCurrent && overridden.add(name)) {
            LOG.warn("Singleton {} may start without the other nodes' maintenance modes, because of --force.", name);
        }
    }

    /** Returns this node's part of its report. */
    Modes report(RingId ring, boolean isDelaying) {
        return new Modes(modes, modes.equals(stored), isCurrent, isDelaying, ring.sequence(), Set.copyOf(overridden));
    }

    /** Changes a mode on this node. The tokens must not be exhausted. */
    Setting set(Mode mode, int value) {
        Setting setting = new Setting(value, tokens.nextRevision());
        merge(MaintenanceModes.of(mode, setting));
        return setting;
    }

    /** Turns off the modes that refer to a removed node, because a new node may get its id. */
    void forgetNode(int nodeId) {
        if (modes.isStandby(nodeId) && !tokens.isExhausted()) {
            set(Mode.standby(nodeId), 0);
        }
        modes.state().preferredNodeIds().forEach((singleton, preferred) -> {
            if (preferred == nodeId && !tokens.isExhausted()) {
                set(new Mode(Kind.PREFERRED, singleton), 0);
            }
        });
    }

    void merge(MaintenanceModes other) {
        modes = modes.merge(other);
        if (!isStoring) {
            storeIfChanged();
        }
    }

    private void storeIfChanged() {
        MaintenanceModes writing = modes;
        isStoring = !writing.equals(stored);
        if (isStoring) {
            Futures.whenDone(
                    store.write(writing),
                    LOG,
                    "Storing the maintenance modes",
                    (nothing, failure) -> loop.tryExecute(() -> written(writing, failure)));
        }
    }

    private void written(MaintenanceModes written, @Nullable Throwable failure) {
        if (failure == null) {
            stored = written;
            storeIfChanged();
            changed.run();
        } else {
            if (!hasStoreFailed) {
                LOG.error(
                        "This node cannot store the maintenance modes, and keeps trying: {}. Repair its state directory.",
                        failure.toString());
            }
            loop.newTimer(this::storeIfChanged).start(STORE_RETRY_NANOS);
        }
        hasStoreFailed = failure != null;
    }

    /** Records that other nodes may have changed the modes without this one. */
    void mayHaveMissedChanges() {
        isCurrent = false;
        overridden.clear();
    }

    /**
     * Checks whether the copy has become current. Call it only while this node is quorate and in the group.
     *
     * @param statelessIds the ring members that cannot know any mode
     */
    void catchUp(PlacementView view, Set<Integer> statelessIds) {
        if (isCurrent) {
            return;
        }
        Map<Integer, Modes> reported = view.modesOfThisRing();
        awaitedIds = new TreeSet<>(view.quorum().members());
        awaitedIds.removeAll(statelessIds);
        awaitedIds.removeAll(reported.keySet());
        awaitedIds.remove(view.settings().nodeId());
        isCurrent =
                awaitedIds.isEmpty() || view.settings().overlapsEveryQuorum(reported.keySet()) || view.hasCurrentPeer();
    }
}
