package carousel.api.internal;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.MaintenanceState;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * What one part of a node reports about its problems and about the services that it provides. Immutable.
 *
 * @param own the problems of this node. Their messages do not name it
 * @param shared the problems of the whole cluster, as this node sees them. The list of all nodes has one problem for
 *     each kind and subject
 * @param offers computed by the code that picks the successor, so that a prediction and a failover agree
 * @param servedAddresses the virtual addresses that this node serves
 * @param unservedAddresses the virtual addresses that this node should serve but cannot
 * @param voterGroups the groups whose locks and maps are available on this node
 */
public record ServiceReport(
        List<Problem> own,
        List<Problem> shared,
        List<ServiceOffer> offers,
        List<String> servedAddresses,
        List<String> unservedAddresses,
        List<VoterGroup> voterGroups) {
    public static final ServiceReport NONE = new ServiceReport(List.of(), List.of(), List.of());

    /** Creates a report without virtual addresses and voters. */
    public ServiceReport(List<Problem> own, List<Problem> shared, List<ServiceOffer> offers) {
        this(own, shared, offers, List.of(), List.of(), List.of());
    }

    /** Returns a report that has only problems of this node. */
    public static ServiceReport of(List<Problem> own) {
        return new ServiceReport(List.copyOf(own), List.of(), List.of());
    }

    /** Returns a copy with more problems of the whole cluster. */
    public ServiceReport withShared(List<Problem> more) {
        List<Problem> all = Stream.concat(shared.stream(), more.stream()).toList();
        return new ServiceReport(own, all, offers, servedAddresses, unservedAddresses, voterGroups);
    }

    /**
     * The node's state at the time of a query.
     *
     * @param keys the keys of corosync.conf, which specify what should be running
     * @param needsOffers false for the periodic sample of the problems, which must start no process and may omit offers
     */
    public record Query(
            int localId,
            NodeNames names,
            SortedMap<String, String> keys,
            MaintenanceState maintenance,
            boolean needsOffers) {}

    /**
     * The OSGi service by which any bundle adds to the status. Thread-safe.
     *
     * <p>Only the bundles of the supervisor, the load balancer and the satellites' parent make offers. The engine
     * predicts no stop of a node on which one of them fails to report.
     */
    public interface Source {
        /**
         * Reports the present state without blocking. The engine calls this method for every status query, scrape and
         * sample, on any thread except the event loop. It lists a failure, or a delay of more than 3 s, as a problem.
         */
        CompletableFuture<ServiceReport> report(Query query);
    }
}
