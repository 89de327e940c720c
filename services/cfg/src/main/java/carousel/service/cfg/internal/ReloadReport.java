package carousel.service.cfg.internal;

import carousel.api.cfg.ReloadResult;
import carousel.api.cmap.CmapValue;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.config.ReloadPlan.LinkChange;
import carousel.api.internal.NodeNames;
import carousel.text.SecretValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes the result of a reload. Scripts log this text, so it omits values that may be secret. */
final class ReloadReport {
    private static final Pattern SECRET_KEY = Pattern.compile(
            "sam\\..*\\.(environment\\..*|command|arguments|java_options|health)|maglev\\.(hash_key|command\\..*)|.*\\.heuristics\\.exec_.*");

    private ReloadReport() {}

    static ReloadResult of(ReloadPlan change) {
        List<String> changes = new ArrayList<>();
        change.addedNodes().forEach(node -> changes.add("node added: " + name(node)));
        change.removedNodes().forEach(node -> changes.add("node removed: " + name(node)));
        for (LinkChange link : change.links()) {
            changes.add("link " + link.linkNumber() + " of " + name(change, link.nodeId()) + ": "
                    + link.kind().name().toLowerCase(Locale.ROOT));
        }
        if (change.cryptoChanged()) {
            changes.add("crypto: changed; all nodes switch to the new settings together");
        }
        change.keys().forEach((key, values) -> changes.add(describe(key, values)));
        return new ReloadResult(List.of(), change.notices(), List.copyOf(changes));
    }

    static String describe(String key, ReloadPlan.KeyChange values) {
        if (SECRET_KEY.matcher(key).matches()) {
            return key + ": " + (values.before() == null ? "set" : values.after() == null ? "removed" : "changed");
        }
        return key + ": " + show(key, values.before()) + " -> " + show(key, values.after());
    }

    private static String show(String key, @Nullable CmapValue value) {
        return value == null ? "(not set)" : SecretValues.hide(key, value.toString());
    }

    private static String name(ReloadPlan change, int nodeId) {
        NodeNames next = NodeNames.of(change.next());
        return (next.byId().containsKey(nodeId) ? next : NodeNames.of(change.running())).describe(nodeId);
    }

    private static String name(NodeConfiguration node) {
        return node.nodeId() + " " + node.name();
    }
}
