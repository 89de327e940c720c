package carousel.service.cfg.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ReloadPlan;
import carousel.api.service.PendingReload;
import carousel.itest.doubles.FakeNode;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A node whose reloads may wait for host names. */
final class ResolvingNode extends FakeNode {
    /** Host names that the next reloads wait for. */
    @Nullable
    CompletableFuture<Void> lookUp;

    private int readings;

    ResolvingNode(int id, ClusterConfiguration configuration) {
        super(id, configuration);
    }

    /** With names to look up, else as a node that has none. */
    @Override
    public PendingReload readAgain() throws ConfigurationException {
        if (lookUp == null) {
            return super.readAgain();
        }
        int number = ++readings;
        log.add("read " + number);
        return new PendingReload() {
            @Override
            public CompletableFuture<ReloadPlan> apply() {
                CompletableFuture<Void> names = lookUp;
                return (names == null ? CompletableFuture.<Void>completedFuture(null) : names)
                        .thenCompose(known -> applied(number));
            }

            @Override
            public void forgetKey() {
                log.add("forget key");
            }
        };
    }

    private CompletableFuture<ReloadPlan> applied(int number) {
        log.add("apply " + number);
        return reloadFailure == null
                ? CompletableFuture.completedFuture(plan)
                : CompletableFuture.failedFuture(reloadFailure);
    }

    /** The time is over for what waits. */
    void expire() {
        loop.expireNext(Long.MAX_VALUE / 2);
    }
}
