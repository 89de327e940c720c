package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ManualLoop;
import carousel.totem.internal.token.TokenPacing;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.MessageType;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures the memory of a ring of three, under load and idle. The test's network does not allocate. */
class SteadyStateTest {
    private static final int MEMBERS = 3;
    private static final int SLOTS = 1024;
    private static final ByteBuffer HEADER = ByteBuffer.allocateDirect(16);

    private final ManualLoop loop = new ManualLoop();
    private final Member[] members = new Member[MEMBERS];
    private final ByteBuffer[] waiting = new ByteBuffer[SLOTS];
    private final int[] targets = new int[SLOTS];
    private int taken;
    private int put;

    SteadyStateTest() {
        for (int i = 0; i < SLOTS; i++) {
            waiting[i] = ByteBuffer.allocateDirect(1024).order(ByteOrder.LITTLE_ENDIAN);
        }
        for (int i = 0; i < MEMBERS; i++) {
            members[i] = new Member(i + 1);
        }
        for (Member member : members) {
            member.totem.start();
        }
        idle(2000);
        assertEquals(MEMBERS, members[0].totem.status().members().size());
    }

    /** Delivers the queued datagrams one at a time. */
    private boolean step() {
        if (taken == put) {
            return false;
        }
        int slot = taken++ % SLOTS;
        members[targets[slot] - 1].totem.received(waiting[slot].position(0));
        return true;
    }

    /** Circulates the token until it is held, and only then advances the time. */
    private void idle(int millis) {
        for (int i = 0; i < millis; i++) {
            loop.advanceMillis(1);
            while (step()) {
                // responses are queued after it
            }
        }
    }

    private long sendAll(int messages, ByteBuffer payload) {
        long sent = 0;
        while (sent < messages) {
            for (Member member : members) {
                while (member.totem.multicast(MessageGroup.EXECUTIVE, HEADER, payload)) {
                    sent++;
                }
            }
            for (int i = 0; i < MEMBERS; i++) {
                if (!step()) {
                    loop.advanceMillis(1);
                }
            }
        }
        return sent;
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 1400, 16_384, 65_536})
    void nothingIsAllocatedPerMessage(int bytes) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ByteBuffer payload = ByteBuffer.allocateDirect(bytes);
        int messages = Math.min(200_000, 400_000_000 / bytes);
        sendAll(messages, payload);
        sendAll(messages, payload);
        long before = threads.getThreadAllocatedBytes(Thread.currentThread().threadId());
        long sent = sendAll(messages, payload);
        long allocated = threads.getThreadAllocatedBytes(Thread.currentThread().threadId()) - before;
        assertTrue(allocated < sent * 32, allocated + " bytes for " + sent + " messages");
        for (Member member : members) {
            assertTrue(member.delivered >= 2L * messages);
        }
    }

    @Test
    void isolatedMessagesReusePooledFrames() {
        ByteBuffer payload = ByteBuffer.allocateDirect(60_000);
        for (int message = 0; message < 5; message++) {
            assertTrue(members[1].totem.multicast(MessageGroup.EXECUTIVE, HEADER, payload));
            idle(900);
            for (Member member : members) {
                assertTrue(member.totem.context().pool.freeBytes() >= payload.capacity());
            }
        }
    }

    @Test
    void idleMemberReleasesMemory() {
        sendAll(2000, ByteBuffer.allocateDirect(60_000));
        assertTrue(members[1].totem.context().pool.freeBytes() > 1_000_000);
        idle(4000);
        for (Member member : members) {
            RingContext context = member.totem.context();
            assertEquals(context.highDelivered, context.ringWindow.lastReleased());
            assertTrue(context.pool.freeBytes() < 200_000, "keeps " + context.pool.freeBytes());
            assertEquals(64, context.ringWindow.capacity());
        }
    }

    private void multicast(int messages) {
        ByteBuffer payload = ByteBuffer.allocateDirect(64);
        for (int i = 0; i < messages; i++) {
            assertTrue(members[0].totem.multicast(MessageGroup.EXECUTIVE, HEADER, payload));
        }
    }

    private long tokens() {
        return members[1].totem.status().tokensReceived();
    }

    /** Circulates the token this many times without letting it be held. */
    private void turn() {
        multicast(1);
        loop.advanceMillis(0); // the representative releases the token
        for (int i = 0; i < 3 * MEMBERS; i++) {
            assertTrue(step());
        }
    }

    @Test
    void delaysTokenOnlyAfterManySmallMessages() {
        turn();
        long before = tokens();
        multicast(TokenPacing.MIN_MESSAGES - 1);
        while (step()) {
            // until it is held
        }
        assertTrue(tokens() - before > 10, "it goes round: " + (tokens() - before));

        idle(1000);
        turn();
        long delivered = members[1].delivered;
        before = tokens();
        multicast(TokenPacing.MIN_MESSAGES);
        while (step()) {
            // until it is held
        }
        assertTrue(tokens() - before <= 1, "it waits where they were sent: " + (tokens() - before));
        assertEquals(delivered + TokenPacing.MIN_MESSAGES, members[1].delivered, "they do not wait");
        before = tokens();
        idle(1);
        assertTrue(tokens() - before > 10, "tokens sent: " + (tokens() - before));
    }

    private final class Member implements TotemListener, TotemNetwork, RingStore {
        private final int id;
        final RingMember totem;
        long delivered;

        Member(int id) {
            this.id = id;
            totem = new RingMember(TotemSettings.defaults(id, 1000), loop, this, this, this, SequenceStart.ZERO);
        }

        private void put(int target, ByteBuffer datagram) {
            int slot = put++ % SLOTS;
            waiting[slot].clear().put(0, datagram, datagram.position(), datagram.remaining());
            waiting[slot].limit(datagram.remaining());
            targets[slot] = target;
        }

        @Override
        public void broadcast(ByteBuffer datagram, boolean loopback) {
            boolean isMessage = Header.type(datagram, datagram.position()) == MessageType.MCAST;
            for (Member member : members) {
                if (member != this && isMessage) {
                    member.totem.received(datagram);
                } else if (member != this || loopback) {
                    put(member.id, datagram);
                }
            }
        }

        @Override
        public void unicast(int nodeId, ByteBuffer datagram) {
            put(nodeId, datagram);
        }

        @Override
        public void delivered(MessageGroup group, int senderNodeId, ByteBuffer message) {
            delivered++;
        }

        @Override
        public void configurationChanged(ConfigurationChange change) {
            if (change.kind() == ConfigurationChange.Kind.REGULAR) {
                totem.synchronised();
            }
        }

        @Override
        public void tokenSent() {}

        @Override
        public void sendQueueAvailable() {}

        @Override
        public void failed(Throwable cause) {
            throw new AssertionError(cause);
        }

        @Override
        public long load() {
            return 0;
        }

        @Override
        public void store(long ringSequence) {}
    }
}
