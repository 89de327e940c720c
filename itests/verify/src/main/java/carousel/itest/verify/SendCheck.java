package carousel.itest.verify;

import carousel.api.compression.CompressionProvider;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.LinkPolicy;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualLoop;
import carousel.itest.doubles.VirtualNetwork;
import carousel.itest.verify.network.KnetNode;
import carousel.itest.verify.network.Providers;
import carousel.knet.internal.crypto.CryptoOverhead;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.Ping;
import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the send path. Given the settings and messages of a recording, two link managers must send the same data
 * packets: equal headers, sequence numbers, fragments, compressed bytes, encrypted lengths, links and forced pings
 * (knet-wire 2).
 */
final class SendCheck {
    private static final long START_MILLIS = 4000;
    private static final long SETTLE_MILLIS = 2000;
    private static final long MAX_SEARCH_MILLIS = 3_600_000;
    private static final long MAX_LINK_DOWN_MILLIS = 60_000;
    private static final int FILLERS_PER_MILLISECOND = 32;

    @SuppressWarnings("ArrayRecordComponent") // never compared as a record
    private record Sent(InetSocketAddress to, byte[] bytes) {}

    private final class Side {
        final boolean isA;
        final KnetNode node;
        final @Nullable RecordedCompression compression;
        final List<Integer> forcedPings = new ArrayList<>();
        int sequence;
        int slot;
        int sentMessages;
        int receivedMessages;
        int manualMtuBytes;

        Side(boolean isA) {
            this.isA = isA;
            compression = compression();
            List<CompressionProvider> compressions =
                    compression == null ? providers.compressions() : List.of(compression);
            node = new KnetNode(
                    settings(isA), loop, network, compressions, RecordingCrypto.withCounterMode(providers.cryptos()));
            recording.slots(isA).forEach(node.knet()::setCrypto);
            slot = firstSlot(isA);
            node.knet().useCrypto(slot);
        }

        int peer() {
            return recording.hostId(!isA);
        }

        void connect() {
            node.knet().addHost(peer(), isA ? "B" : "A");
            for (int link : recording.links()) {
                node.link(peer(), link, recording.isIpv6(), !isA && recording.isDynamicAtB());
            }
        }

        InetSocketAddress address(int link) {
            return VirtualNetwork.address(node.hostId(), link, recording.isIpv6());
        }

        void send(byte[] message, boolean isBroadcast) {
            sequence = sequence == 65_535 ? 1 : sequence + 1;
            sentMessages++;
            if (isBroadcast) {
                node.knet().broadcast(ByteBuffer.wrap(message), false);
            } else {
                node.knet().unicast(peer(), ByteBuffer.wrap(message));
            }
        }
    }

    private final KnetRecording recording;
    private final RecordingCrypto seals;
    private final Providers providers;
    private final List<Packet> packets;
    private final VirtualClock clock = new VirtualClock();
    private final VirtualLoop loop = new VirtualLoop(clock);
    private final VirtualNetwork network = new VirtualNetwork(clock, 0);
    private final List<Sent> sent = new ArrayList<>();
    private final List<RecordedMessage> messages;

    SendCheck(KnetRecording recording, RecordingCrypto seals, Providers providers, List<Packet> packets) {
        this.recording = recording;
        this.seals = seals;
        this.providers = providers;
        this.packets = packets;
        this.messages = RecordedMessage.in(packets);
    }

    void run() {
        checkPayloads();
        network.interfaceMtuBytes = recording.interfaceMtu();
        limitPath();
        Side a = new Side(true);
        Side b = new Side(false);
        try {
            a.connect();
            b.connect();
            clock.runMillis(START_MILLIS);
            awaitDataMtu(a);
            awaitDataMtu(b);
            for (RecordedMessage message : messages) {
                message.checkFragments(possibleMtus(message));
                if (message.isComplete()) {
                    replay(message, message.isFromA ? a : b);
                    takeDelivered(a);
                    takeDelivered(b);
                }
            }
            clock.runMillis(1);
            takeDelivered(a);
            takeDelivered(b);
            checkForcedPings(a);
            checkForcedPings(b);
            Mismatch.requireEqual(Mismatch.WHOLE_FILE, "messages sent to B", a.sentMessages, b.receivedMessages);
            Mismatch.requireEqual(Mismatch.WHOLE_FILE, "messages sent to A", b.sentMessages, a.receivedMessages);
        } finally {
            a.node.close();
            b.node.close();
        }
    }

    private static void takeDelivered(Side side) {
        side.receivedMessages += side.node.takeDelivered().size();
    }

    /** Checks that the packets carry the recorded payloads, in order. */
    private void checkPayloads() {
        for (boolean ofA : new boolean[] {true, false}) {
            List<JsonNode> payloads = new ArrayList<>();
            for (JsonNode payload : recording.root.path("payloads")) {
                if (JsonFields.text(payload, "from", Mismatch.WHOLE_FILE).equals(ofA ? "A" : "B")) {
                    payloads.add(payload);
                }
            }
            List<RecordedMessage> own =
                    messages.stream().filter(message -> message.isFromA == ofA).toList();
            if (recording.root.path("payloads").isEmpty()) {
                continue;
            }
            Mismatch.requireEqual(
                    Mismatch.WHOLE_FILE, "the number of messages of " + (ofA ? "A" : "B"), payloads.size(), own.size());
            for (int i = 0; i < own.size(); i++) {
                RecordedMessage message = own.get(i);
                Mismatch.requireSameBytes(
                        message.first().number(),
                        "the payload " + payloads.get(i).path("id").asText(),
                        Payloads.of(payloads.get(i)),
                        message.content(providers));
                Mismatch.requireEqual(
                        message.first().number(),
                        "channel",
                        JsonFields.number(payloads.get(i), "channel", Mismatch.WHOLE_FILE),
                        Data.channel(message.header(), 0));
            }
        }
    }

    /** A relay that dropped long packets was a path with a smaller MTU than the interface. */
    private void limitPath() {
        int longest = 0;
        boolean isLimited = false;
        for (Packet packet : packets) {
            isLimited |= packet.datagram().isDropped;
            longest = packet.datagram().isDropped ? longest : Math.max(longest, packet.datagram().lengthBytes);
        }
        if (isLimited) {
            network.pathMtuBytes = longest + VirtualNetwork.headersBytes(recording.isIpv6());
        }
    }

    private void awaitDataMtu(Side side) {
        int recorded = recording.dataMtu(side.isA);
        int expected = recorded == 0 ? fullMtu(side.slot) : recorded;
        for (long waited = 0; side.node.knet().dataMtuBytes() != expected; waited += SETTLE_MILLIS) {
            if (waited > MAX_SEARCH_MILLIS) {
                throw new Mismatch(
                        Mismatch.WHOLE_FILE,
                        "data MTU of node " + (side.isA ? "A" : "B") + " is " + expected + " in the recording, "
                                + side.node.knet().dataMtuBytes() + " in Carousel");
            }
            clock.runMillis(SETTLE_MILLIS);
        }
    }

    private void replay(RecordedMessage message, Side side) {
        int slot = message.first().slot();
        if (side.slot != slot) {
            side.slot = slot;
            side.node.knet().useCrypto(slot);
            clock.runMillis(SETTLE_MILLIS);
        }
        chooseMtu(message, side);
        chooseLink(message, side);
        catchUp(message, side);
        byte[] content = message.content(providers);
        RecordedCompression compression = side.compression;
        if (compression != null) {
            compression.expect(
                    message.first().number(), Data.compressModel(message.header(), 0) == 0 ? null : message.stream());
        }
        observe(side);
        side.send(content, Data.isBroadcast(message.header(), 0));
        network.observer = null;
        if (compression != null) {
            compression.check();
        }
        compare(message, side);
        clock.runMillis(1);
    }

    /** Corosync's first messages went out before the path MTU was known: a manual MTU makes fragments of that size. */
    private void chooseMtu(RecordedMessage message, Side side) {
        int first = message.first().plain().length - Data.HEADER_BYTES;
        boolean isFragmented = Data.fragmentCount(message.header(), 0) > 1;
        int current = side.node.knet().dataMtuBytes();
        if (isFragmented ? first == current : first <= current) {
            return;
        }
        int wanted = isFragmented ? first : fullMtu(side.slot);
        side.manualMtuBytes = seals.overhead(side.slot).encryptedBytes(wanted + Header.MAX_BYTES)
                + VirtualNetwork.headersBytes(recording.isIpv6());
        side.node.knet().setPathMtu(KnetSettings.defaults(0).pmtudIntervalMillis(), side.manualMtuBytes);
        Mismatch.requireEqual(
                message.first().number(),
                "the data MTU",
                wanted,
                side.node.knet().dataMtuBytes());
    }

    /** A message on a lower-priority link implies that the better links were down (knet-wire 2.7). */
    private void chooseLink(RecordedMessage message, Side side) {
        if (policy() != LinkPolicy.PASSIVE) {
            return;
        }
        for (int link : recording.links()) {
            if (link > message.first().datagram().link && side.node.isConnected(side.peer(), link)) {
                network.disconnected.add(side.address(link).getAddress());
                for (long waited = 0; side.node.isConnected(side.peer(), link); waited += SETTLE_MILLIS) {
                    if (waited > MAX_LINK_DOWN_MILLIS) {
                        throw new Mismatch(message.first().number(), "link " + link + " does not go down");
                    }
                    clock.runMillis(SETTLE_MILLIS);
                }
            }
        }
    }

    /** Uses up the numbers of the messages that the recording leaves out. */
    private void catchUp(RecordedMessage message, Side side) {
        observe(side);
        int before = message.sequence == 1 ? 65_535 : message.sequence - 1;
        boolean isFirst = side.sequence == 0 && message.sequence == 1;
        for (int filled = 0; !isFirst && side.sequence != before; filled++) {
            if (filled > 65_535) {
                throw new Mismatch(
                        message.first().number(), "sequence number " + message.sequence + " is never reached");
            }
            side.send(new byte[1], true);
            sent.clear();
            if (filled % FILLERS_PER_MILLISECOND == 0) {
                clock.runMillis(1);
                takeDelivered(side);
            }
        }
        clock.runMillis(1);
        network.observer = null;
    }

    /** Records the data packets that this node sends, and the numbers of its forced pings. */
    private void observe(Side side) {
        sent.clear();
        network.observer = (from, to, bytes) -> {
            if (!from.getAddress().equals(side.address(0).getAddress())
                    && recording.links().stream()
                            .noneMatch(link -> side.address(link).equals(from))) {
                return;
            }
            byte @Nullable [] plain = seals.open(Mismatch.WHOLE_FILE, side.slot, bytes);
            if (plain == null) {
                throw new Mismatch(Mismatch.WHOLE_FILE, "a packet that Carousel sent cannot be decrypted");
            }
            ByteBuffer ping = ByteBuffer.wrap(plain);
            if (Header.type(ping, 0) == Header.TYPE_DATA) {
                sent.add(new Sent(to, bytes));
            } else if (Header.type(ping, 0) == Header.TYPE_PING && !Ping.isTimed(ping, 0)) {
                side.forcedPings.add(Ping.sequence(ping, 0));
            }
        };
    }

    private void compare(RecordedMessage message, Side side) {
        List<Packet> expected = message.packets();
        Mismatch.requireEqual(message.first().number(), "the number of packets", expected.size(), sent.size());
        for (int i = 0; i < expected.size(); i++) {
            Packet packet = expected.get(i);
            Mismatch.requireEqual(
                    packet.number(),
                    "the destination",
                    VirtualNetwork.address(side.peer(), packet.datagram().link, recording.isIpv6()),
                    sent.get(i).to());
            Mismatch.requireEqual(
                    packet.number(),
                    "the length on the wire",
                    packet.datagram().lengthBytes,
                    sent.get(i).bytes().length);
            byte[] recorded = packet.plain().clone();
            // what a development node announces, and the channel: the link manager sends on channel 0 only
            recorded[Header.PAD1_OFFSET] = 0;
            recorded[Data.CHANNEL_OFFSET] = 0;
            byte @Nullable [] own =
                    seals.open(packet.number(), side.slot, sent.get(i).bytes());
            if (own == null) {
                throw new Mismatch(packet.number(), "the packet that Carousel sent cannot be decrypted");
            }
            Mismatch.requireSameBytes(packet.number(), "the sent packet", recorded, own);
        }
    }

    private void checkForcedPings(Side side) {
        List<Integer> recorded = packets.stream()
                .filter(packet -> packet.datagram().isFromA == side.isA
                        && packet.datagram().isOfType("PING")
                        && packet.datagram().field("timed") == 0)
                .map(packet -> packet.datagram().field("seq"))
                .toList();
        Mismatch.requireEqual(Mismatch.WHOLE_FILE, "the numbers in forced pings", recorded, side.forcedPings);
    }

    private KnetSettings settings(boolean ofA) {
        return KnetSettings.defaults(recording.hostId(ofA))
                .withPolicy(policy())
                .withAccessLists(false)
                .withCompression(compressionSettings());
    }

    private LinkPolicy policy() {
        String policy = JsonFields.text(recording.root, "policy", Mismatch.WHOLE_FILE);
        return Arrays.stream(LinkPolicy.values())
                .filter(known -> known.name().toLowerCase(Locale.ROOT).equals(policy))
                .findFirst()
                .orElseThrow(() -> new Mismatch(Mismatch.WHOLE_FILE, "unknown link policy " + policy));
    }

    private @Nullable CompressionSettings compressionSettings() {
        JsonNode compress = recording.root.path("compress");
        return compress.isObject()
                ? new CompressionSettings(
                        JsonFields.text(compress, "model", Mismatch.WHOLE_FILE),
                        JsonFields.number(compress, "threshold", Mismatch.WHOLE_FILE),
                        JsonFields.number(compress, "level", Mismatch.WHOLE_FILE))
                : null;
    }

    private @Nullable RecordedCompression compression() {
        CompressionSettings wanted = compressionSettings();
        if (wanted == null) {
            return null;
        }
        for (CompressionProvider provider : providers.compressions()) {
            if (provider.model().equals(wanted.model())) {
                return new RecordedCompression(provider, providers);
            }
        }
        throw new Mismatch(Mismatch.WHOLE_FILE, "no provider supports compression model " + wanted.model());
    }

    private int firstSlot(boolean ofA) {
        return packets.stream()
                .filter(packet -> packet.datagram().isFromA == ofA)
                .mapToInt(Packet::slot)
                .findFirst()
                .orElse(
                        recording.slots(ofA).isEmpty()
                                ? 0
                                : recording.slots(ofA).firstKey());
    }

    private int fullMtu(int slot) {
        CryptoOverhead overhead = seals.overhead(slot);
        int longest = Math.min(recording.interfaceMtu(), 65_535);
        return overhead.dataMtu(longest - VirtualNetwork.headersBytes(recording.isIpv6()));
    }

    private List<Integer> possibleMtus(RecordedMessage message) {
        int slot = message.first().slot();
        List<Integer> possible = new ArrayList<>();
        possible.add(seals.overhead(slot).safeMinimumDataMtu());
        int recorded = recording.dataMtu(message.isFromA);
        possible.add(recorded == 0 || slot != firstSlot(message.isFromA) ? fullMtu(slot) : recorded);
        return possible;
    }
}
