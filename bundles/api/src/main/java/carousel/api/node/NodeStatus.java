package carousel.api.node;

import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.totem.RingStatus;
import java.util.List;
import java.util.SortedMap;

/**
 * A snapshot of the status of a node.
 *
 * @param clusterName the name of the cluster
 * @param nodeId this node's id
 * @param nodeName this node's name
 * @param nodeNames the names of all configured nodes, by id
 * @param ring this node's view of the ring
 * @param synchronised whether the synchronisation of services is complete
 * @param services the names of the attached services, by id
 * @param links the status of every link
 * @param knet the link manager's counters
 * @param dataMtuBytes the current maximum payload of a packet
 * @param compressionModel the configured compression model, or {@code none}
 * @param cryptoModel the configured crypto model and algorithms, or {@code none} for unencrypted traffic
 */
public record NodeStatus(
        String clusterName,
        int nodeId,
        String nodeName,
        SortedMap<Integer, String> nodeNames,
        RingStatus ring,
        boolean synchronised,
        SortedMap<Integer, String> services,
        List<LinkStatus> links,
        KnetStatistics knet,
        int dataMtuBytes,
        String compressionModel,
        String cryptoModel) {}
