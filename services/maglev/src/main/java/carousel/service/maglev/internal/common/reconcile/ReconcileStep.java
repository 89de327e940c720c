package carousel.service.maglev.internal.common.reconcile;

import java.util.List;

/** A part of the reconcile loop that runs after the data planes. All calls are on the installer thread. */
public interface ReconcileStep {
    /**
     * Compares the desired state with the real one, and repairs the difference. It is called after each change, after
     * network events, and every 1 to 5 s, so it must be cheap if nothing differs.
     *
     * @return the problems that remain, for the log and the status
     */
    List<Problem> reconcile(AddressReadiness readiness);

    /**
     * Stops attracting packets, because the node stops. The data planes still forward. It may block.
     *
     * @param keepsForwarding whether a data plane will continue without the node
     * @return whether other hosts need time to stop sending packets here
     */
    default boolean release(boolean keepsForwarding) {
        return false;
    }
}
