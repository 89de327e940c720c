package carousel.service.quorum.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.config.SectionValidator;
import java.util.ArrayList;
import java.util.List;

/** Reports conflicting {@code quorum} options, which votequorum would disable, for {@code carousel check}. */
public final class QuorumValidator implements SectionValidator {
    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        List<String> messages = new ArrayList<>();
        QuorumConfiguration quorum = configuration.quorum();
        if (quorum.provider() == QuorumConfiguration.Provider.VOTEQUORUM) {
            VoteRules.of(quorum, configuration.local().nodeId(), message -> messages.add("quorum: " + message));
            quorum.tieBreakerNode().nodeIds().stream()
                    .filter(id -> configuration.nodes().stream().noneMatch(node -> node.nodeId() == id))
                    .forEach(id -> messages.add("quorum: auto_tie_breaker_node refers to the node id "
                            + Integer.toUnsignedString(id) + ", which is not in the nodelist"));
        }
        return messages;
    }
}
