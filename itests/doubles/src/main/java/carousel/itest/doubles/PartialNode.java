package carousel.itest.doubles;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.knet.ConnectivityView;
import carousel.api.node.Node;
import carousel.api.node.RingDatagram;
import carousel.api.totem.FailoverStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A {@link Node} with defaults for the methods that most test doubles do not need. */
public interface PartialNode extends Node {
    @Override
    default CompletableFuture<Void> excludeMember(int nodeId) {
        return CompletableFuture.failedFuture(
                new CorosyncException(CorosyncStatus.NOT_SUPPORTED, "This node cannot exclude a member."));
    }

    @Override
    default CompletableFuture<List<RingDatagram>> membershipDatagrams() {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    default CompletableFuture<Void> setLinkEnabled(int linkNumber, boolean enabled) {
        return CompletableFuture.failedFuture(
                new CorosyncException(CorosyncStatus.NOT_SUPPORTED, "This node does not support disabling links."));
    }

    @Override
    default CompletableFuture<FailoverStatus> failoverStatus() {
        return CompletableFuture.completedFuture(FailoverStatus.OFF);
    }

    @Override
    default CompletableFuture<ConnectivityView> connectivity() {
        return CompletableFuture.completedFuture(ConnectivityView.NONE);
    }

    @Override
    default CompletableFuture<Void> releaseQuarantine(int nodeId) {
        return CompletableFuture.failedFuture(new CorosyncException(
                CorosyncStatus.NOT_EXIST, "Node " + Integer.toUnsignedString(nodeId) + " is not quarantined."));
    }

    @Override
    default CompletableFuture<Void> reloadLocally() {
        return CompletableFuture.failedFuture(
                new CorosyncException(CorosyncStatus.NOT_SUPPORTED, "This node does not support a local reload."));
    }

    @Override
    default void delayStartUntil(CompletionStage<?> prerequisite) {}
}
