package carousel.api.cfg;

import carousel.api.config.ConfigurationProblem;
import java.util.List;

/**
 * The result of a configuration reload on one node.
 *
 * @param problems the errors that prevented the reload; empty if the file was applied
 * @param notices one message, in Corosync's wording, for each ignored change to a key that is read-only at run time
 * @param changes one message for each change that was applied
 */
public record ReloadResult(List<ConfigurationProblem> problems, List<String> notices, List<String> changes) {
    /** Returns whether the file was applied. If not, the node's configuration is unchanged. */
    public boolean isApplied() {
        return problems.isEmpty();
    }
}
