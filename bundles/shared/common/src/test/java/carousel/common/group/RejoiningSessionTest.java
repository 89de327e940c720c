package carousel.common.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class RejoiningSessionTest {
    private static final GroupMember MEMBER = new GroupMember(1, 1);
    private static final GroupChange CHANGE = new GroupChange("g", List.of(MEMBER), List.of(), List.of());

    private final List<String> events = new ArrayList<>();
    private final List<GroupListener> joins = new ArrayList<>();
    private final ArrayDeque<Runnable> retries = new ArrayDeque<>();
    private final RejoiningSession session = sessionOf(new Recorder());
    private int failingJoins;

    private final class Recorder implements InternalGroupListener {
        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            events.add("delivered");
        }

        @Override
        public void groupChanged(InternalGroupChange change) {
            events.add("changed");
        }

        @Override
        public void sessionEnded(String reason) {
            events.add("ended");
        }
    }

    private RejoiningSession sessionOf(GroupListener listener) {
        return new RejoiningSession(listener, (task, delayNanos) -> retries.add(task), NOPLogger.NOP_LOGGER);
    }

    private CpgSession join(GroupListener listener) {
        if (failingJoins-- > 0) {
            throw new CorosyncException(CorosyncStatus.LIBRARY, "stopped");
        }
        joins.add(listener);
        return (CpgSession) Proxy.newProxyInstance(
                CpgSession.class.getClassLoader(), new Class<?>[] {CpgSession.class}, (proxy, method, arguments) -> {
                    events.add(method.getName());
                    return null;
                });
    }

    private void fireEvents(int join) {
        InternalGroupListener listener = assertInstanceOf(InternalGroupListener.class, joins.get(join));
        listener.groupChanged(new InternalGroupChange(CHANGE, CHANGE, false));
        listener.delivered(MEMBER, ByteBuffer.allocate(0));
        listener.sessionEnded("evicted");
    }

    @Test
    void rejoinsAndIgnoresTheEndedSession() {
        session.join(this::join);
        fireEvents(0);
        assertEquals(List.of("changed", "delivered", "ended", "close"), events);
        assertNull(session.current());
        assertTrue(session.multicast(ByteBuffer.allocate(0)).isCompletedExceptionally());

        events.clear();
        fireEvents(0);
        retries.remove().run();
        fireEvents(0);
        assertEquals(List.of(), events);
        assertTrue(retries.isEmpty());
        fireEvents(1);
        assertEquals(List.of("changed", "delivered", "ended", "close"), events);
    }

    @Test
    void retriesFailedJoins() {
        failingJoins = 2;
        session.join(this::join);
        retries.remove().run();
        assertNull(session.current());
        retries.remove().run();
        assertNotNull(session.current());
        assertTrue(retries.isEmpty());
    }

    @Test
    void closeSilencesTheSession() {
        session.join(this::join);
        assertThrows(IllegalStateException.class, () -> session.join(this::join));
        session.close();
        fireEvents(0);
        assertEquals(List.of("close"), events);
        assertTrue(retries.isEmpty());
    }

    @Test
    void retryFromBeforeACloseDoesNotJoinTwice() {
        session.join(this::join);
        joins.get(0).sessionEnded("evicted");
        session.close();
        session.join(this::join);
        retries.remove().run();
        assertEquals(2, joins.size());
    }

    @Test
    void plainListenerDoesNotJoinAsAParticipant() {
        sessionOf((sender, message) -> {}).join(this::join);
        assertFalse(joins.get(0) instanceof InternalGroupListener);
    }
}
