package carousel.cluster.internal.protocol;

import carousel.api.config.ChangeEffect;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.MemberDisk;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Validates a change on this node as if the node already had the join secrets that the change brings.
 *
 * @param offered the secrets of the node that proposes the change
 */
record SecretCheck(MemberDisk disk, Revision base, Revision next, JoinSecrets offered) {
    interface Validator {
        NodeRuntime.Validation validate(ConfigText text) throws ClusterException;
    }

    NodeRuntime.Validation run(Validator validator) throws ClusterException {
        // A secret that is already wrong must not prevent an unrelated change, such as the removal of its node.
        if (JoinSecrets.files(base.text()).equals(JoinSecrets.files(next.text()))) {
            return validator.validate(next.text());
        }
        List<String> conflicts = offered.conflictsWith(JoinSecrets.load(disk, next));
        if (!conflicts.isEmpty()) {
            throw new ClusterException("Its join secret " + conflicts.getFirst() + " differs from that of the node on"
                    + " which the command runs. Delete the wrong copies, and repeat the command on a node with the"
                    + " right one.");
        }
        List<Path> candidates = new ArrayList<>();
        try {
            ConfigText text = next.text();
            List<ChangeEffect> effects = new ArrayList<>();
            for (Map.Entry<String, Bytes> secret :
                    new TreeMap<>(offered.missingOn(disk, text).byFile()).entrySet()) {
                // Writing next to the real file shows that its directory is writable.
                Path candidate = Path.of(secret.getKey() + ".candidate");
                candidates.add(candidate);
                stage(candidate, secret.getValue());
                text = JoinSecrets.withFile(text, secret.getKey(), candidate);
                effects.add(ChangeEffect.harmless(
                        "The join secret " + secret.getKey() + " is copied to the parents that lack it."));
            }
            NodeRuntime.Validation result = validator.validate(text);
            effects.addAll(result.findings().effects());
            return new NodeRuntime.Validation(
                    result.warnings(), new Findings(effects, result.findings().rejections()));
        } finally {
            for (Path candidate : candidates) {
                if (disk.read(candidate) != null) {
                    disk.delete(candidate);
                }
            }
        }
    }

    private void stage(Path candidate, Bytes secret) throws ClusterException {
        try {
            disk.write(candidate, secret, NodeStore.PRIVATE);
        } catch (ClusterException e) {
            throw new ClusterException("It cannot store the join secret. " + e.reason()
                    + " Keep the secret in /etc/corosync, or copy it to that node yourself.");
        }
    }
}
