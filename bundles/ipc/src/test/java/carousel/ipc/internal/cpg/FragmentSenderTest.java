package carousel.ipc.internal.cpg;

import static carousel.api.cpg.FragmentType.CONTINUED;
import static carousel.api.cpg.FragmentType.FIRST;
import static carousel.api.cpg.FragmentType.LAST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.FragmentType;
import carousel.ipc.internal.cpg.LongMessageBudget.Reservation;
import carousel.ipc.internal.message.FakeClient;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FragmentSenderTest {
    private static final int MAX_MESSAGE_BYTES = 4 << 20;
    private static final String OK = "18 1";

    private final FakeClient client = new FakeClient();
    private final LongMessageBudget budget = new LongMessageBudget(8L * MAX_MESSAGE_BYTES);
    private final List<String> calls = new ArrayList<>();
    private CompletableFuture<Void> result = CompletableFuture.completedFuture(null);
    private final FragmentSender sender = new FragmentSender(client, session(), budget);

    private CpgSession session() {
        return (CpgSession) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CpgSession.class}, (proxy, method, arguments) -> {
                    calls.add(
                            method.getName().equals("multicastFragment")
                                    ? arguments[0] + " " + ((ByteBuffer) arguments[2]).remaining()
                                    : method.getName());
                    return result;
                });
    }

    private void send(FragmentType type, int messageBytes, int length) {
        sender.send(FakeClient.request(CpgRequests.PART, CpgRequests.PART_BYTES + length)
                .putInt(32, messageBytes)
                .putInt(40, length)
                .putInt(48, type.number()));
    }

    private static String error(CorosyncStatus status) {
        return "18 " + status.number();
    }

    /** Reserves the whole budget for another client, some time after the sender's latest fragment. */
    private @Nullable Reservation reserveAll(long afterNanos) {
        return budget.reserve(2 * MAX_MESSAGE_BYTES, client.loop().nanoTime() + afterNanos, () -> {});
    }

    @Test
    void passesEachFragmentOnAndReleasesTheReservationAfterTheLast() {
        send(FIRST, 30, 10);
        assertEquals(List.of("FIRST 10"), calls);
        send(CONTINUED, 30, 10);
        assertNull(reserveAll(0));
        send(LAST, 30, 10);
        assertEquals(List.of("FIRST 10", "CONTINUED 10", "LAST 10"), calls);
        assertEquals(List.of(OK, OK, OK), client.taken());
        assertNotNull(reserveAll(0));
    }

    @Test
    void splitsFragmentsThatAreTooLongForTheRing() {
        send(FIRST, 2_095_106, 1_047_553);
        send(LAST, 2_095_106, 1_047_553);
        assertEquals(List.of("FIRST 1047552", "CONTINUED 1", "CONTINUED 1047552", "LAST 1"), calls);
        assertEquals(List.of(OK, OK), client.taken());
    }

    @Test
    void clientThatWaitsForTheRingKeepsItsReservation() {
        result = new CompletableFuture<>();
        send(FIRST, 30, 10);
        assertEquals(List.of(), client.taken());
        assertNull(reserveAll(LongMessageBudget.IDLE_TIMEOUT_NANOS));
        result.complete(null);
        client.runLoop();
        assertEquals(List.of(OK), client.taken());
    }

    @Test
    void cancelsTheMessageOfAStoppedClientWhenAnotherNeedsTheBudget() {
        send(FIRST, 30, 10);
        assertNotNull(reserveAll(LongMessageBudget.IDLE_TIMEOUT_NANOS));
        send(LAST, 30, 20);
        send(FIRST, 30, 10);
        assertEquals(List.of("FIRST 10", "cancelFragments"), calls);
        assertEquals(List.of(OK, error(CorosyncStatus.INTERRUPT), error(CorosyncStatus.TRY_AGAIN)), client.taken());
    }

    @Test
    void releasesTheReservationWhenAFragmentFails() {
        send(FIRST, 30, 10);
        result = CompletableFuture.failedFuture(new CorosyncException(CorosyncStatus.INTERRUPT, "A member joined."));
        send(LAST, 30, 20);
        assertEquals(List.of(OK, error(CorosyncStatus.INTERRUPT)), client.taken());
        assertNotNull(reserveAll(0));
    }

    @Test
    void releasesTheReservationWhenTheClientLeaves() {
        send(FIRST, 30, 10);
        sender.release();
        assertNotNull(reserveAll(0));
    }

    @Test
    void rejectsHugeMessagesAndFragmentsWithoutAMessage() {
        send(FIRST, MAX_MESSAGE_BYTES + 1, 10);
        send(LAST, 30, 10);
        assertEquals(List.of(error(CorosyncStatus.TOO_BIG), error(CorosyncStatus.INVALID_PARAM)), client.taken());
        assertEquals(List.of(), calls);
    }
}
