package carousel.api.internal;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports what the node has done with the cluster services of a bundle. The node's {@code Node} service implements it. */
public interface ServiceAttachments {
    /** Returns the state of each service that the bundle has registered so far. Thread-safe. */
    CompletableFuture<List<Attachment>> attachmentsOf(long bundleId);

    /** The result of a service's registration. */
    enum State {
        ATTACHED,
        /** The service has declined to run with the node's configuration. */
        UNWANTED,
        /** Another service has the id. This service is attached when that service leaves. */
        WAITING,
        FAILED
    }

    /**
     * The state of one service.
     *
     * @param slot identifies the service's id. It is negative unless the service is attached or waiting
     * @param detail the error of a failed service, or the id and its holder for a waiting service
     */
    record Attachment(String name, int slot, State state, String detail) {}
}
