package carousel.service.sam.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.node.Node;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rereads the node's configuration after a change, once for each burst of changes. Use only on the supervisor's loop.
 */
final class ConfigurationReading {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Node node;
    private final Surroundings surroundings;
    private final Consumer<ClusterConfiguration> reader;
    private boolean isUnderWay;
    private boolean isOutdated;

    ConfigurationReading(Node node, Surroundings surroundings, Consumer<ClusterConfiguration> reader) {
        this.node = node;
        this.surroundings = surroundings;
        this.reader = reader;
    }

    boolean isOf(Node other) {
        return node.equals(other);
    }

    void begin() {
        isOutdated = isUnderWay;
        if (!isUnderWay) {
            isUnderWay = true;
            var unused = node.configuration()
                    .whenComplete((configuration, failure) -> surroundings.onLoop(() -> ended(configuration, failure)));
        }
    }

    private void ended(@Nullable ClusterConfiguration configuration, @Nullable Throwable failure) {
        isUnderWay = false;
        if (isOutdated) {
            begin();
        } else if (configuration != null) {
            reader.accept(configuration);
        } else {
            LOG.debug("The node has no configuration any more", failure);
        }
    }
}
