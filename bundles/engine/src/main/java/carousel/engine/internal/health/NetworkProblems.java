package carousel.engine.internal.health;

import carousel.api.config.NodeConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the problems of links that the diagnosis cannot show. */
final class NetworkProblems {
    private NetworkProblems() {}

    /** Returns a problem if the host no longer has an address that the nodelist gives this node. */
    static Optional<Problem> lostAddress(NodeConfiguration local, boolean isManaged) {
        List<String> lost = local.addresses().values().stream()
                .filter(NetworkProblems::isLost)
                .map(AddressText::of)
                .toList();
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        String change = isManaged
                ? "run \"carousel cluster remove " + local.name()
                        + "\" and \"carousel cluster token\" on another member, and the printed command with --force there."
                : "follow \"Change a node's address\" in docs/operating/nodes.md.";
        return Optional.of(new Problem(
                lost.size() == local.addresses().size() ? Problem.Severity.CRITICAL : Problem.Severity.WARNING,
                "address_lost",
                "",
                "The machine no longer has the node's address " + String.join(", ", lost) + ".",
                "Give it that address again. To keep a new one, " + change));
    }

    private static boolean isLost(InetAddress address) {
        try {
            return !address.isLoopbackAddress()
                    && !address.isAnyLocalAddress()
                    && NetworkInterface.getByInetAddress(address) == null;
        } catch (SocketException e) {
            return false; // The findings still show a link that is down.
        }
    }

    /** Returns the peers that run a current Carousel, and so report their links. */
    static List<Integer> carouselPeers(Diagnosis diagnosis) {
        return diagnosis.connectivity().reports().stream()
                .filter(report -> report.nodeId() == diagnosis.localNodeId())
                .flatMap(report -> report.peers().stream())
                .filter(peer -> peer.kind() == PeerKind.CAROUSEL)
                .map(PeerReport::nodeId)
                .toList();
    }

    /** Returns a problem for the members whose measurements have expired, unless a finding explains that. */
    static Optional<Problem> expiredReports(Diagnosis diagnosis) {
        Set<Integer> expired = new HashSet<>();
        diagnosis.connectivity().reports().forEach(report -> expired.add(report.nodeId()));
        diagnosis.currentReports().forEach(report -> expired.remove(report.nodeId()));
        expired.retainAll(diagnosis.members());
        expired.retainAll(carouselPeers(diagnosis));
        if (expired.isEmpty()
                || diagnosis.findings().stream()
                        .anyMatch(finding -> finding.kind().isFault())) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                Problem.Severity.WARNING,
                "links_unknown",
                "",
                "No recent measurements of the links have arrived from "
                        + new NodeNames(diagnosis.nodeNames()).list(expired) + ".",
                "If this lasts, check the load and the log there."));
    }
}
