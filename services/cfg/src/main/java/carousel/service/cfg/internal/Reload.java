package carousel.service.cfg.internal;

import carousel.api.config.ConfigurationException;
import carousel.api.service.NodeControl;
import carousel.api.service.PendingReload;
import java.util.concurrent.CompletableFuture;

/** A reload request from the node {@code sender}, with the file's content at the time of its delivery. */
record Reload(int sender, PendingReload file) {

    static Reload of(NodeControl node, int sender) {
        try {
            return new Reload(sender, node.readAgain());
        } catch (ConfigurationException e) {
            return new Reload(sender, () -> CompletableFuture.failedFuture(e));
        }
    }
}
