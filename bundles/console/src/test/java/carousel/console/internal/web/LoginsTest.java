package carousel.console.internal.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoginsTest {
    private static final Logins.User ADMIN = new Logins.User("admin", true);
    private Instant now = Instant.EPOCH;
    private final Logins logins = new Logins(Map.of(), () -> now);

    @Test
    void ticketIsSingleUseAndExpires() {
        String used = logins.ticket(ADMIN);
        String late = logins.ticket(ADMIN);
        assertEquals(Optional.empty(), logins.byToken(used));
        assertEquals(Optional.of(ADMIN), logins.byTicket(used));
        assertEquals(Optional.empty(), logins.byTicket(used));
        now = now.plus(Logins.TICKET_LIFETIME);
        assertEquals(Optional.empty(), logins.byTicket(late));
    }

    @Test
    void sessionExpiresWhilePageIsOpen() {
        BooleanSupplier sessionValid = logins.sessionCheck(logins.logIn(ADMIN));
        assertTrue(sessionValid.getAsBoolean());
        now = now.plus(Logins.SESSION_LIFETIME);
        assertFalse(sessionValid.getAsBoolean());
    }

    @Test
    void sessionLimitEvictsOnlyThatUsersOldestSession() {
        Logins.User guest = new Logins.User("guest", false);
        String admin = logins.logIn(ADMIN);
        String oldest = logins.logIn(guest);
        IntStream.range(0, Logins.MAX_GRANTS_PER_USER).forEach(i -> logins.logIn(guest));
        assertEquals(Optional.empty(), logins.byToken(oldest));
        assertEquals(Optional.of(ADMIN), logins.byToken(admin));
    }
}
