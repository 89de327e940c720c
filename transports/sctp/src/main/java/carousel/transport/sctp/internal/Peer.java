package carousel.transport.sctp.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The outgoing links to one peer address and the associations accepted from it. */
final class Peer {
    /** The limit on accepted associations per link. A peer may open a new one before this node sees the old fail. */
    private static final int ACCEPTED_PER_LINK = 2;

    final List<SctpLink> links = new ArrayList<>();
    private final Deque<Association> accepted = new ArrayDeque<>();

    void accept(Association association) {
        accepted.add(association);
        while (accepted.size() > ACCEPTED_PER_LINK * links.size()) {
            accepted.remove().abort();
        }
    }

    void remove(Association association) {
        accepted.remove(association);
    }

    void packetReceived() {
        for (SctpLink link : links) {
            link.packetReceived();
        }
    }

    /** Aborts the accepted associations when the last link to this peer has been closed. */
    void abortAccepted() {
        accepted.forEach(Association::abort);
        accepted.clear();
    }
}
