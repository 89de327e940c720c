package carousel.service.cfg.internal;

import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.api.service.NodeControl;
import carousel.api.service.PendingReload;
import java.util.concurrent.CompletableFuture;

/** A reload request, with the configuration file's content at the time the request was delivered. */
final class Reload {
    private final int sender;
    private final PendingReload file;

    private Reload(int sender, PendingReload file) {
        this.sender = sender;
        this.file = file;
    }

    static Reload of(NodeControl node, int sender) {
        try {
            return new Reload(sender, node.readAgain());
        } catch (ConfigurationException e) {
            return new Reload(sender, () -> CompletableFuture.failedFuture(e));
        }
    }

    /** Returns the id of the node that requested the reload. */
    int sender() {
        return sender;
    }

    CompletableFuture<ReloadPlan> apply() {
        return file.apply();
    }

    void forgetKey() {
        file.forgetKey();
    }
}
