package carousel.transport.sctp.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The outgoing links to one peer address and the associations accepted from it. */
final class Peer {
    /** Two are allowed because a peer that has lost its association opens a new one before this node notices. */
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
