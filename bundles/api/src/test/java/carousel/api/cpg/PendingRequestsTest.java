package carousel.api.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
    private final PendingRequests<Integer, String> requests = new PendingRequests<>(Runnable::run);
    private final PendingRequests<Integer, String>.Request request = requests.open(7);

    @BeforeEach
    void setPeers() {
        requests.setPeers(List.of(1, 2, 3));
    }

    @Test
    void completesWhenEveryRecipientHasRespondedOrLeft() {
        requests.expect(7, List.of(1, 2, 3, 4));
        requests.responded(7, 1, "one");
        requests.responded(7, 2, null);
        assertFalse(request.result().isDone());
        requests.setPeers(List.of(2));
        assertEquals(Map.of(1, "one"), request.result().getNow(null));
    }

    @Test
    void ignoresEarlyRepeatedAndUnsolicitedResponses() {
        requests.responded(7, 1, "early");
        requests.expect(7, List.of(1, 2));
        requests.responded(8, 1, "other request");
        requests.responded(7, 3, "not a recipient");
        requests.responded(7, 1, "first");
        requests.responded(7, 1, "second");
        assertEquals(Map.of(1, "first"), request.responses());
        assertEquals(Set.of(2), request.unanswered());
    }

    @Test
    void doesNotWaitForPeerThatLeftAndReturned() {
        requests.expect(7, List.of(1, 2));
        requests.setPeers(List.of(1));
        requests.setPeers(List.of(1, 2));
        assertEquals(Set.of(1), request.unanswered());
    }

    @Test
    void closedRequestIgnoresResponsesAndDepartures() {
        requests.expect(7, List.of(1, 2));
        request.close();
        requests.responded(7, 1, "late");
        requests.setPeers(List.of());
        assertEquals(Map.of(), request.responses());
        assertEquals(Set.of(1, 2), request.unanswered());
        assertFalse(request.result().isDone());
    }

    @Test
    void failsRequestThatHasNoRecipientsYet() {
        Throwable failure = new IllegalStateException("closed");
        requests.failAll(failure);
        assertSame(failure, request.result().handle((result, cause) -> cause).getNow(null));
    }
}
