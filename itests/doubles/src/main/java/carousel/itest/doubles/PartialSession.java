package carousel.itest.doubles;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.FragmentType;
import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@link CpgSession} with defaults for the methods that most test doubles do not need. */
public interface PartialSession extends CpgSession {
    @Override
    default String clusterName() {
        return "";
    }

    @Override
    default void send(ByteBuffer message, Consumer<Throwable> onFailure) {
        var _ = multicast(message).exceptionally(failure -> {
            onFailure.accept(failure);
            return null;
        });
    }

    @Override
    default CompletableFuture<Void> multicastToObservers(ByteBuffer message) {
        return CompletableFuture.failedFuture(new CorosyncException(
                CorosyncStatus.NOT_SUPPORTED,
                "Only a participant of an internal group can send to the group's observers."));
    }

    @Override
    default CompletableFuture<Void> multicastFragment(FragmentType type, int messageBytes, ByteBuffer fragment) {
        return CompletableFuture.failedFuture(
                new CorosyncException(CorosyncStatus.NOT_SUPPORTED, "This session cannot send single fragments."));
    }

    @Override
    default void cancelFragments() {}

    @Override
    default boolean supportsDatagrams() {
        return false;
    }

    @Override
    default void sendDatagram(GroupMember recipient, ByteBuffer datagram) {}

    @Override
    default long toleratedPauseMillis() {
        return 0;
    }

    @Override
    default boolean hasSatellites() {
        return false;
    }
}
