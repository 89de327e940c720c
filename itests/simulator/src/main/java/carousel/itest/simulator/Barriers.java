package carousel.itest.simulator;

import carousel.api.internal.totem.MessageGroup;
import carousel.api.totem.RingId;
import carousel.itest.simulator.check.Checker;
import carousel.itest.simulator.check.NodeLog;
import carousel.itest.simulator.check.Stream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A node's synchronisation after each new ring: two services, each of which waits for a barrier from every member. */
final class Barriers {
    static final int SERVICES = 2;

    private static final int BARRIER_BYTES = 24;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final SimulatedNode node;
    private final Checker checker;
    private final List<HostedServices> hostedServices;
    private final Set<Integer> senders = new HashSet<>();
    private int service;

    Barriers(SimulatedNode node, Checker checker, List<HostedServices> hostedServices) {
        this.node = node;
        this.checker = checker;
        this.hostedServices = hostedServices;
    }

    void restart() {
        service = 0;
        senders.clear();
    }

    /** Sends the barrier of the current service, or waits for the next token visit if a hosted service does. */
    void send() {
        if (service == 0 && !hostedServices.stream().allMatch(HostedServices::process)) {
            node.totem().wantTokenSteps(true);
            return;
        }
        NodeLog log = node.log();
        int number = checker.nextNumber(log, Stream.SYNCHRONISATION);
        ByteBuffer barrier = ByteBuffer.allocate(BARRIER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        barrier.putInt(node.ring().representative()).putLong(node.ring().sequence());
        barrier.putInt(service).putInt(log.incarnation).putInt(number).flip();
        if (node.totem().multicast(MessageGroup.SYNC, barrier, EMPTY)) {
            checker.accepted(log, Stream.SYNCHRONISATION, BARRIER_BYTES);
            if (service == 0) {
                hostedServices.forEach(services -> services.sent(Stream.SYNCHRONISATION, number));
            }
        }
    }

    /** Handles a barrier, and returns whether it was the last one of the last service. */
    boolean delivered(int sender, ByteBuffer message) {
        NodeLog log = node.log();
        if (message.remaining() != BARRIER_BYTES) {
            checker.damaged(log, "a barrier of " + message.remaining() + " bytes");
            return false;
        }
        int at = message.position();
        RingId ring = new RingId(message.getInt(at), message.getLong(at + 4));
        int ofService = message.getInt(at + 12);
        int incarnation = message.getInt(at + 16);
        int number = message.getInt(at + 20);
        checker.delivered(log, Stream.SYNCHRONISATION, sender, incarnation, number);
        checker.barrier(log, sender, ring, ofService);
        hostedServices.forEach(services -> services.delivered(Stream.SYNCHRONISATION, sender, incarnation, number));
        if (!ring.equals(node.ring())
                || ofService != service
                || !senders.add(sender)
                || senders.size() < node.members().size()) {
            return false;
        }
        if (service == 0) {
            hostedServices.forEach(HostedServices::activate);
        }
        if (service == SERVICES - 1) {
            return true;
        }
        service++;
        senders.clear();
        node.totem().wantTokenSteps(true);
        return false;
    }
}
