package carousel.service.sam.internal.singleton;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.common.log.Futures;
import carousel.service.sam.internal.singleton.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.PlacementReport.Modes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the maintenance modes. It stores each change, and tracks whether the copy is current. Use only on
 * the placement's event loop.
 *
 * <p>A change is complete when all members of a quorate ring have stored it. A node that was away is therefore current
 * once it has the reports of all members of its own quorate ring, of a majority of the nodes, or of a current node.
 */
public final class MaintenanceReplica {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** How long a node waits for those reports. The other ring members may be Corosync daemons, which send none. */
    static final long CATCH_UP_MILLIS = 20_000;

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
    private final LoopTimer catchUp;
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
        catchUp = loop.newTimer(() -> {
            isCurrent = true;
            changed.run();
        });
    }

    /** Sets the action that runs when a write has ended, or the wait for reports has. */
    void onChange(Runnable action) {
        changed = action;
    }

    MaintenanceModes modes() {
        return modes;
    }

    boolean isCurrent() {
        return isCurrent;
    }

    /** Returns this node's part of its report. */
    Modes report(boolean isDelaying) {
        return new Modes(modes, modes.equals(stored), isCurrent, isDelaying);
    }

    /** Changes a mode on this node. The tokens must not be exhausted. */
    Setting set(Mode mode, int value) {
        Setting setting = new Setting(value, tokens.next());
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
        catchUp.cancel();
    }

    /** Checks whether the copy has become current. Call it only while this node is quorate and in the group. */
    void catchUp(PlacementView view) {
        if (isCurrent) {
            return;
        }
        isCurrent = view.reports().keySet().containsAll(view.quorum().members())
                || 2 * view.reports().size() > view.settings().nodeIds().size()
                || view.hasCurrentPeer();
        if (isCurrent) {
            catchUp.cancel();
        } else if (!catchUp.isRunning()) {
            catchUp.start(TimeUnit.MILLISECONDS.toNanos(CATCH_UP_MILLIS));
        }
    }
}
