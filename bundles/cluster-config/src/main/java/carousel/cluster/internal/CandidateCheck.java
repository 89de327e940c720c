package carousel.cluster.internal;

import carousel.api.cfg.Cfg;
import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeReferences;
import carousel.api.internal.RingEncryption;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.config.ConfigurationReader;
import carousel.cluster.internal.net.LocalAddresses;
import carousel.cluster.internal.protocol.Findings;
import carousel.cluster.internal.protocol.NodeRuntime.Validation;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Validates a proposed corosync.conf with the code that a start and a reload use, and against the state of the links.
 */
record CandidateCheck(NodeServices services, NodeStore store) {
    /** Corosync's words for a changed link. The reader follows them with its own explanation. */
    private static final Pattern COROSYNC_WORDING =
            Pattern.compile(".*(Internal value was NOT changed|Cannot configure new interface definitions).*");

    /** Returns the warnings that the running configuration does not have, and the findings of the bundles. */
    Validation run(ConfigText text, Path keyFile, Set<Integer> ring, boolean isForced) throws ClusterException {
        ClusterConfiguration running = services.running();
        ConfigurationReader reader = services.get(ConfigurationReader.class);
        // Writing next to the real files shows that both directories are writable, and includes the same uidgid.d.
        Path candidate = store.configuration().resolveSibling(".corosync.conf.candidate");
        Path candidateKey = keyFile.resolveSibling(".authkey.candidate");
        UnaryOperator<String> rename = message -> message.replace(candidate.toString(), "corosync.conf");
        try {
            store.disk().write(candidateKey, new Bytes(new byte[Revision.KEY_BYTES]), NodeStore.PRIVATE);
            // The change restores a missing key file, so that must not fail the check.
            ConfigText checked = Files.exists(keyFile) ? text : NodeStore.localText(text, candidateKey.toString());
            store.disk().write(candidate, checked.bytes(), NodeStore.PRIVATE);
            checkPorts(running, reader.read(candidate, services.nodeName()));
            ReloadPlan plan = reader.reread(withFile(running, candidate), services.nodeName());
            Validation result = check(plan, ring, isForced);
            return new Validation(result.warnings().stream().map(rename).toList(), result.findings());
        } catch (ConfigurationException e) {
            throw new ClusterException(rename.apply(String.valueOf(e.getMessage()))
                    .lines()
                    .filter(COROSYNC_WORDING.asMatchPredicate().negate())
                    .collect(Collectors.joining("\n")));
        } catch (ClusterException e) {
            throw new ClusterException(rename.apply(e.reason()));
        } finally {
            store.disk().delete(candidate);
            store.disk().delete(candidateKey);
        }
    }

    private Validation check(ReloadPlan plan, Set<Integer> ring, boolean isForced) throws ClusterException {
        List<String> warnings = new ArrayList<>();
        for (String notice : plan.notices()) {
            // Unlike the section system, the other read-only keys must be equal on all running nodes.
            if (!notice.contains("'system.")) {
                throw new ClusterException(
                        notice + ". See \"Changes that need a restart\" in docs/operating/configuration.md.");
            }
            warnings.add(notice + "; it takes effect when the node restarts.");
        }
        checkNewLinks(plan);

        SectionReview review = new SectionReview(plan.running(), plan.next());
        Stream.of(services.context().getBundles()).forEach(review::run);
        warnings.addAll(review.warnings());
        List<String> mistakes = new ArrayList<>(lostPeers(plan, ring));
        // A removal edits only the nodelist. A priority or tunnel that it leaves behind must not prevent it.
        (plan.removedNodes().isEmpty() ? mistakes : warnings)
                .addAll(withoutKnownReferences(review.mistakes(), plan.running()));
        if (!mistakes.isEmpty() && !isForced) {
            throw new ClusterException(String.join("\n", mistakes) + "\nUse --force to make the change anyway.");
        }
        warnings.addAll(mistakes);
        List<ChangeEffect> effects = new ArrayList<>(review.findings().effects());
        if (RingEncryption.isOn(plan.running()) && !RingEncryption.isOn(plan.next())) {
            effects.add(ChangeEffect.disruptive("The ring becomes unencrypted."));
        }
        return new Validation(warnings, new Findings(effects, review.findings().rejections()));
    }

    /** Drops the unknown nodes that the running file has too. Their messages list the nodes, so a join changes them. */
    static List<String> withoutKnownReferences(List<String> mistakes, ClusterConfiguration running) {
        List<NodeReferences.Reference> known = NodeReferences.unknown("", running.keys(), NodeNames.of(running));
        return mistakes.stream()
                .filter(mistake -> known.stream().noneMatch(reference -> mistake.contains(reference.mistake())))
                .toList();
    }

    private static void checkNewLinks(ReloadPlan plan) throws ClusterException {
        for (InterfaceConfiguration link : plan.next().interfaces().values()) {
            InetAddress address = plan.next().local().addresses().get(link.linkNumber());
            if (address == null || plan.running().interfaces().containsKey(link.linkNumber())) {
                continue;
            }
            if (!LocalAddresses.isLocal(address)) {
                throw new ClusterException(AddressText.of(address) + " is not an address of this node.");
            }
            try {
                if (link.transport().equals("udp")) {
                    new DatagramSocket(link.port(), address).close();
                }
            } catch (SocketException e) {
                throw new ClusterException("Cannot use UDP port " + link.port() + " of " + AddressText.of(address)
                        + ": " + e.getMessage() + ".");
            }
        }
    }

    /**
     * Rejects a new port for an existing link. A reload ignores it, so the next node to restart would lose the link.
     */
    private static void checkPorts(ClusterConfiguration running, ClusterConfiguration restarted)
            throws ClusterException {
        for (InterfaceConfiguration link : restarted.interfaces().values()) {
            if (running.interfaces().getOrDefault(link.linkNumber(), link).port() != link.port()) {
                throw new ClusterException("The port of link " + link.linkNumber()
                        + " cannot change. Add a link with the new port, and remove this one.");
            }
        }
    }

    private List<String> lostPeers(ReloadPlan plan, Set<Integer> ring) throws ClusterException {
        Set<Integer> links = plan.next().interfaces().keySet();
        if (links.containsAll(plan.running().interfaces().keySet())) {
            return List.of();
        }
        return NodeServices.await(services.get(Cfg.class).nodes()).stream()
                .filter(peer -> !peer.local() && ring.contains(peer.nodeId()))
                .filter(peer ->
                        peer.links().stream().noneMatch(link -> link.connected() && links.contains(link.linkNumber())))
                .map(peer ->
                        "No remaining link to " + NodeNames.of(plan.running()).describe(peer.nodeId())
                                + " is connected; see \"carousel links\".")
                .toList();
    }

    private static ClusterConfiguration withFile(ClusterConfiguration running, Path file) {
        return new ClusterConfiguration(
                file,
                running.keys(),
                running.map(),
                running.clusterName(),
                running.totem(),
                running.knet(),
                running.interfaces(),
                running.nodes(),
                running.localPosition(),
                running.stateDirectory(),
                running.system(),
                running.logging(),
                running.quorum(),
                running.access(),
                running.warnings(),
                running.key());
    }
}
