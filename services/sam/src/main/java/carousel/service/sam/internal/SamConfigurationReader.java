package carousel.service.sam.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.loop.EventLoop;
import carousel.api.node.Node;
import carousel.common.log.Futures;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rereads the node's configuration after a change, once for each burst of changes. Use only on the supervisor's event
 * loop.
 */
final class SamConfigurationReader {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Node node;
    private final EventLoop loop;
    private final Consumer<ClusterConfiguration> reader;
    private boolean isReading;
    private boolean isOutdated;

    SamConfigurationReader(Node node, EventLoop loop, Consumer<ClusterConfiguration> reader) {
        this.node = node;
        this.loop = loop;
        this.reader = reader;
    }

    boolean belongsTo(Node other) {
        return node.equals(other);
    }

    void read() {
        isOutdated = isReading;
        if (!isReading) {
            isReading = true;
            Futures.whenDone(
                    node.configuration(),
                    LOG,
                    "Applying the sam section",
                    (configuration, failure) -> loop.tryExecute(() -> completed(configuration, failure)));
        }
    }

    private void completed(@Nullable ClusterConfiguration configuration, @Nullable Throwable failure) {
        isReading = false;
        if (isOutdated) {
            read();
        } else if (configuration != null) {
            reader.accept(configuration);
        } else {
            LOG.debug("Cannot read the configuration, because the node has stopped", failure);
        }
    }
}
