package carousel.ipc.internal.server;

import carousel.api.cmap.CmapValue;
import java.util.SortedMap;

/**
 * The counters of one connection, published under {@code stats.ipcs.serviceS.PID.PTR.} (services reference 5). Only the
 * event loop changes them. Other threads read them without a lock, because a counter may be slightly out of date.
 */
final class ConnectionStatistics {
    private final String prefix;
    private final String processName;

    long requests;
    long responses;
    long events;
    long sendRetries;
    long flowControlled;
    long invalidRequests;
    boolean flowControl;
    boolean queueing;
    long queued;
    long sent;

    /**
     * Creates the counters.
     *
     * @param prefix the prefix of the keys, including the trailing dot
     * @param processName at most 15 characters
     */
    ConnectionStatistics(String prefix, String processName) {
        this.prefix = prefix;
        this.processName = processName;
    }

    String prefix() {
        return prefix;
    }

    /** Resets the queue figures when the event backlog has been sent. */
    void queuesEmpty() {
        queueing = false;
        queued = 0;
        sent = 0;
    }

    void clear() {
        requests = 0;
        responses = 0;
        events = 0;
        sendRetries = 0;
        flowControlled = 0;
        invalidRequests = 0;
    }

    /**
     * Adds this connection's counters to {@code keys}. Corosync's counters {@code recv_retries} and {@code overload}
     * are always 0 here, because a request is read only after it has arrived.
     */
    void put(SortedMap<String, CmapValue> keys) {
        keys.put(prefix + "procname", CmapValue.of(processName));
        keys.put(prefix + "requests", CmapValue.unsigned64(requests));
        keys.put(prefix + "responses", CmapValue.unsigned64(responses));
        keys.put(prefix + "dispatched", CmapValue.unsigned64(events));
        keys.put(prefix + "send_retries", CmapValue.unsigned64(sendRetries));
        keys.put(prefix + "recv_retries", CmapValue.unsigned64(0));
        keys.put(prefix + "flow_control", CmapValue.unsigned32(flowControl ? 1 : 0));
        keys.put(prefix + "flow_control_count", CmapValue.unsigned64(flowControlled));
        keys.put(prefix + "queueing", CmapValue.signed32(queueing ? 1 : 0));
        keys.put(prefix + "queued", CmapValue.unsigned32(queued));
        keys.put(prefix + "sent", CmapValue.unsigned32(sent));
        keys.put(prefix + "invalid_request", CmapValue.unsigned64(invalidRequests));
        keys.put(prefix + "overload", CmapValue.unsigned64(0));
    }
}
