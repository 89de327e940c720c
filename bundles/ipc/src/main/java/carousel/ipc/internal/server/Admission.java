package carousel.ipc.internal.server;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.api.config.AccessRules;
import carousel.common.log.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which users may connect (ipc-wire 1.3): root, and the users and groups that the configuration or cmap keys
 * allow. Use it on the event loop unless a method states otherwise.
 */
final class Admission {
    /** Whether a client may connect. */
    enum Decision {
        WELCOME,
        /** The node has not yet been in a synchronised ring. The client may retry. */
        NOT_READY,
        DENIED
    }

    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final CmapValue ALLOWED = CmapValue.unsigned8(1);

    private final Supplier<CompletableFuture<Boolean>> synchronised;
    private final Supplier<CompletableFuture<AccessRules>> rules;
    private final Executor loop;

    /** The cmap service, or null while it is unavailable. Any thread may set it. */
    private volatile @Nullable Cmap map;

    private boolean ready;

    /**
     * @param synchronised supplies whether the node's ring is currently synchronised
     * @param rules supplies the access rules of the current configuration
     */
    Admission(
            Supplier<CompletableFuture<Boolean>> synchronised,
            Supplier<CompletableFuture<AccessRules>> rules,
            Executor loop) {
        this.synchronised = synchronised;
        this.rules = rules;
        this.loop = loop;
    }

    /** Sets the cmap service, in which clients can grant access to other users. Thread-safe. */
    void setMap(@Nullable Cmap newMap) {
        map = newMap;
    }

    void forgetMap(Cmap gone) {
        if (gone.equals(map)) {
            map = null;
        }
    }

    /** Decides whether a client may connect. The callback runs on the event loop, possibly during this call. */
    void decide(int userId, int groupId, Consumer<Decision> callback) {
        if (ready && (userId == 0 || groupId == 0)) {
            callback.accept(Decision.WELCOME);
            return;
        }
        CompletableFuture<Void> decided = synchronisedOnce()
                .thenCombine(
                        rules.get().thenCompose(configured -> allows(configured, userId, groupId)),
                        (known, allowed) -> !known ? Decision.NOT_READY : allowed ? Decision.WELCOME : Decision.DENIED)
                .exceptionally(e -> {
                    LOG.debug("The node has stopped", e);
                    return Decision.NOT_READY;
                })
                .thenAcceptAsync(
                        decision -> {
                            ready |= decision != Decision.NOT_READY;
                            callback.accept(decision);
                        },
                        loop);
        Futures.logFailureAtDebug(decided, LOG, "Admitting a client");
    }

    /**
     * Returns whether the node has completed its first ring synchronisation. Clients may connect during later
     * synchronisations.
     */
    private CompletableFuture<Boolean> synchronisedOnce() {
        return ready ? CompletableFuture.completedFuture(true) : synchronised.get();
    }

    private CompletableFuture<Boolean> allows(AccessRules configured, int userId, int groupId) {
        long user = Integer.toUnsignedLong(userId);
        long group = Integer.toUnsignedLong(groupId);
        Cmap present = map;
        if (present == null || configured.allows(user, group)) {
            return CompletableFuture.completedFuture(configured.allows(user, group));
        }
        return present.entries(CmapMap.ICMAP, "uidgid.")
                .thenApply(keys -> Stream.of("uidgid.uid." + user, "uidgid.gid." + group)
                        .anyMatch(key -> ALLOWED.equals(keys.get(key))));
    }
}
