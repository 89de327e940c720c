package carousel.itest.doubles;

import carousel.api.internal.cpg.GroupRelay;
import java.nio.ByteBuffer;
import java.util.List;

/** A {@link GroupRelay} with defaults for the methods that most test doubles do not need. */
public interface PartialRelay extends GroupRelay {
    @Override
    default void move(List<Integer> satellites, int parentId) {
        throw new UnsupportedOperationException("This relay cannot move satellites.");
    }

    @Override
    default void setCongested(boolean isCongested) {}

    @Override
    default boolean enableDatagrams() {
        return false;
    }

    @Override
    default void routeDatagram(int nodeId, ByteBuffer datagram) {}

    @Override
    default void resendState(int nodeId) {}
}
