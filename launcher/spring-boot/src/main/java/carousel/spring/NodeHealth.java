package carousel.spring;

import carousel.blocks.CoordinatorStatus;
import carousel.embedded.ClusterNode;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The result of a health check, independent of the version of Spring Boot.
 *
 * @param isUp whether the node serves operations on locks and maps
 */
record NodeHealth(boolean isUp, Map<String, Object> details) {
    /** Replaces {@code ConditionalOnEnabledHealthIndicator}, whose package differs between Spring Boot 3 and 4. */
    static final String ENABLED = "${management.health.carousel.enabled:${management.health.defaults.enabled:true}}";

    /** Checks a node. Does not block. */
    static NodeHealth of(ClusterNode node) {
        CoordinatorStatus status = node.coordinator().status();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("state", status.state().name());
        details.put("voters", status.voters());
        details.put("reachableVoters", status.reachableVoters());
        details.put("tolerableFailures", status.tolerableFailures());
        if (status.tolerableFailures() == 0) {
            details.put("reason", status.reason());
        }
        status.conflict().ifPresent(conflict -> details.put("conflict", conflict));
        return new NodeHealth(status.available(), details);
    }
}
