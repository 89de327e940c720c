package carousel.totem.internal;

import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ManualLoop;
import carousel.totem.internal.wire.Header;
import carousel.totem.internal.wire.Join;
import carousel.totem.internal.wire.MessageType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Two members with manually advanced clocks, connected by a network with a delay of one millisecond. */
public final class TwoMembers {
    private final List<Member> members = new ArrayList<>();
    private final int preferredDatagramBytes;

    public TwoMembers(TotemSettings first, TotemSettings second) {
        this(first, second, Integer.MAX_VALUE);
    }

    TwoMembers(TotemSettings first, TotemSettings second, int preferredDatagramBytes) {
        this.preferredDatagramBytes = preferredDatagramBytes;
        members.add(new Member(first));
        members.add(new Member(second));
    }

    public Member first() {
        return members.get(0);
    }

    public Member second() {
        return members.get(1);
    }

    /** Starts both members and lets them form a ring. */
    public void formRing() {
        members.forEach(member -> member.totem.start());
        runMillis(2000);
    }

    public void runMillis(long millis) {
        for (long i = 0; i < millis; i++) {
            for (Member member : members) {
                member.deliverArrived();
                member.loop.advanceMillis(1);
            }
        }
    }

    /** Advances time while one member is not scheduled. */
    void pauseMillis(Member paused, long millis) {
        for (long i = 0; i < millis; i++) {
            for (Member member : members) {
                if (member == paused) {
                    member.loop.sleepMillis(1);
                } else {
                    member.deliverArrived();
                    member.loop.advanceMillis(1);
                }
            }
        }
    }

    /** One member with its loop, network and store. */
    public final class Member implements TotemListener, TotemNetwork, RingStore {
        final ManualLoop loop = new ManualLoop();
        final int nodeId;
        public final RingMember totem;
        final Map<MessageType, Integer> sent = new EnumMap<>(MessageType.class);
        private final List<byte[]> waiting = new ArrayList<>();
        /** Whether all datagrams that this member sends are lost. */
        public boolean mute;
        /** A type of datagram that is lost when this member sends it. */
        @Nullable
        MessageType loses;

        /** The join sent last. */
        String lastJoin = "";

        /** How long this member needs to send a message, for example to encrypt it. */
        long millisPerMessage;

        boolean synchronises = true;
        public int views;
        int departures;
        int delivered;
        int maxDatagramBytes;

        Member(TotemSettings settings) {
            nodeId = settings.nodeId();
            totem = new RingMember(settings, loop, this, this, this, SequenceStart.ZERO);
        }

        public int sent(MessageType type) {
            return sent.getOrDefault(type, 0);
        }

        /** Discards the receive queue. */
        void dropArrived() {
            waiting.clear();
        }

        /** Processes the receive queue. */
        void deliverArrived() {
            List<byte[]> arrived = List.copyOf(waiting);
            waiting.clear();
            for (byte[] datagram : arrived) {
                totem.received(ByteBuffer.wrap(datagram));
            }
        }

        private void send(ByteBuffer datagram, boolean loopback, int target) {
            byte[] bytes = new byte[datagram.remaining()];
            datagram.get(datagram.position(), bytes);
            ByteBuffer copy = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            MessageType type = Header.type(copy, 0);
            sent.merge(type, 1, Integer::sum);
            maxDatagramBytes = Math.max(maxDatagramBytes, bytes.length);
            if (type == MessageType.MCAST && millisPerMessage > 0) {
                loop.sleepMillis(millisPerMessage);
                (this == first() ? second() : first()).loop.advanceMillis(millisPerMessage);
            }
            if (type == MessageType.JOIN) {
                lastJoin = Join.describe(copy, 0);
            }
            for (Member member : members) {
                boolean isTarget = target == 0 || target == member.nodeId;
                if (isTarget && (member == this ? loopback : !mute && type != loses)) {
                    member.waiting.add(bytes);
                }
            }
        }

        @Override
        public void broadcast(ByteBuffer datagram, boolean loopback) {
            send(datagram, loopback, 0);
        }

        @Override
        public void unicast(int nodeId, ByteBuffer datagram) {
            send(datagram, true, nodeId);
        }

        @Override
        public int preferredDatagramBytes() {
            return preferredDatagramBytes;
        }

        @Override
        public void delivered(MessageGroup group, int senderNodeId, ByteBuffer message) {
            delivered++;
        }

        @Override
        public void configurationChanged(ConfigurationChange change) {
            departures += change.left().size();
            if (change.kind() == ConfigurationChange.Kind.REGULAR) {
                views++;
                if (synchronises) {
                    totem.synchronised();
                }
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
