package carousel.itest.doubles;

import carousel.api.config.ConfigurationException;
import carousel.api.service.NodeControl;
import carousel.api.service.PendingReload;
import carousel.api.totem.Lease;
import carousel.api.totem.Votes;
import java.util.concurrent.CompletableFuture;

/** A {@link NodeControl} with defaults for the methods that most test doubles do not need. */
public interface PartialControl extends NodeControl {
    @Override
    default PendingReload readAgain() throws ConfigurationException {
        return () -> {
            try {
                return CompletableFuture.completedFuture(reload());
            } catch (ConfigurationException e) {
                return CompletableFuture.failedFuture(e);
            }
        };
    }

    @Override
    default void reportQuorum(boolean quorate) {}

    @Override
    default void reportVotes(Votes votes) {}

    @Override
    default Lease lease() {
        return Lease.NOT_REQUIRED;
    }
}
