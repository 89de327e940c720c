package carousel.knet.internal.data;

import carousel.api.knet.DropReason;
import carousel.api.loop.EventLoop;
import carousel.knet.internal.CurrentSettings;
import carousel.knet.internal.HandleCounters;
import carousel.knet.internal.compression.Compression;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.HostTable;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.link.PeerHost;
import carousel.knet.internal.wire.Data;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages (knet-wire 2.1). It compresses a message, assigns a sequence number, fragments it to the data MTU and
 * encrypts each packet once for all destinations. The same bytes then go to the links that the policy selects for each
 * host.
 */
public final class Transmitter {
    private final EventLoop loop;
    private final CurrentSettings settings;
    private final HostTable hosts;
    private final LinkStates linkStates;
    private final SequenceNumbers sequence;
    private final Compression compression;
    private final CryptoSlots crypto;
    private final ControlSender control;
    private final HandleCounters counters;
    private final FragmentWriter fragments;

    /** Writes the packets for a host that is reached through a relay. They need other headers and a smaller size. */
    private final FragmentWriter relayFragments;

    public Transmitter(
            EventLoop loop,
            CurrentSettings settings,
            HostTable hosts,
            LinkStates linkStates,
            SequenceNumbers sequence,
            Compression compression,
            CryptoSlots crypto,
            ControlSender control,
            HandleCounters counters,
            int nodeId) {
        this.loop = loop;
        this.settings = settings;
        this.hosts = hosts;
        this.linkStates = linkStates;
        this.sequence = sequence;
        this.compression = compression;
        this.crypto = crypto;
        this.control = control;
        this.counters = counters;
        fragments = new FragmentWriter(nodeId, crypto);
        relayFragments = new FragmentWriter(nodeId, crypto);
    }

    public void broadcast(ByteBuffer message, int channel) {
        PeerHost[] all = hosts.all();
        if (!linkStates.isAnyReachable()) {
            // No sequence number is consumed while no host is reachable (knet-wire 2.1).
            if (all.length > 0) {
                counters.drop(DropReason.NO_ROUTE);
            }
            return;
        }
        ByteBuffer payload = prepare(message, true, channel, canAllReceive(all, compression.transmitModelNumber()));
        if (payload != null) {
            for (PeerHost host : all) {
                transmit(host, payload, true, channel);
            }
        }
    }

    private static boolean canAllReceive(PeerHost[] all, int model) {
        for (PeerHost host : all) {
            if (host.isReachable() && !host.canReceive(model)) {
                return false;
            }
        }
        return true;
    }

    public void unicast(PeerHost host, ByteBuffer message, int channel) {
        if (!host.isReachable()) {
            counters.drop(DropReason.NO_ROUTE);
            return;
        }
        ByteBuffer payload = prepare(message, false, channel, host.canReceive(compression.transmitModelNumber()));
        if (payload != null) {
            transmit(host, payload, false, channel);
        }
    }

    /** Writes the packets of a message. Returns the possibly compressed payload, or null if nothing can be sent. */
    private @Nullable ByteBuffer prepare(ByteBuffer message, boolean broadcast, int channel, boolean mayCompress) {
        if (!crypto.canTransmit()) {
            counters.drop(DropReason.NO_CRYPTO);
            return null;
        }
        ByteBuffer payload = compression.compress(message, mayCompress);
        int number = sequence.next();
        if (sequence.isForcedPingDue()) {
            control.pingAllUntimed();
        }
        boolean isEncrypted = crypto.encryptsOutgoing();
        long begin = isEncrypted ? loop.nanoTime() : 0;
        boolean written = fragments.write(
                payload, number, compression.usedModelNumber(), broadcast, channel, linkStates.dataMtuBytes());
        if (!written) {
            counters.drop(DropReason.NO_CRYPTO);
        } else if (isEncrypted) {
            int packets = fragments.packetCount();
            counters.txCryptTime.add(loop.nanoTime() - begin, packets);
            counters.txCryptPackets += packets;
            counters.txCryptByteOverhead +=
                    fragments.packets().remaining() - payload.remaining() - (long) packets * Data.HEADER_BYTES;
        }
        return written ? payload : null;
    }

    private void transmit(PeerHost host, ByteBuffer payload, boolean broadcast, int channel) {
        if (host.activeCount() == 0) {
            if (host.relay.isInUse()) {
                relay(host, payload, broadcast, channel);
            }
            return;
        }
        switch (settings.get().policy()) {
            case PASSIVE -> transmit(host.active(0));
            case ACTIVE -> {
                for (int i = 0; i < host.activeCount(); i++) {
                    transmit(host.active(i));
                }
            }
            case RR -> {
                Link next = host.active(0);
                host.rotateActive();
                transmit(next);
            }
        }
    }

    /**
     * Sends a message through a third node. Fragments have the safe minimum size, as the second hop's MTU is unknown.
     */
    private void relay(PeerHost host, ByteBuffer payload, boolean broadcast, int channel) {
        Link firstHop = host.relay.firstHop();
        if (firstHop == null) {
            counters.drop(DropReason.NO_ROUTE);
            return;
        }
        relayFragments.relayTo(host.id);
        int mtuBytes = crypto.overhead().safeMinimumDataMtu();
        if (relayFragments.write(
                payload, sequence.last(), compression.usedModelNumber(), broadcast, channel, mtuBytes)) {
            send(firstHop, relayFragments);
        } else {
            counters.drop(DropReason.NO_CRYPTO);
        }
    }

    private void transmit(@Nullable Link link) {
        if (link != null) {
            send(link, fragments);
        }
    }

    private static void send(Link link, FragmentWriter writer) {
        ByteBuffer packets = writer.packets();
        link.counters.data.sent(writer.packetCount(), packets.remaining());
        link.send(packets, writer.packetSizeBytes());
    }
}
