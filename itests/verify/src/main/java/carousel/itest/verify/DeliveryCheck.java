package carousel.itest.verify;

import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.DropReason;
import carousel.api.knet.KnetSettings;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualLoop;
import carousel.itest.doubles.VirtualNetwork;
import carousel.itest.verify.network.KnetNode;
import carousel.itest.verify.network.Providers;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the receive path. Given the datagrams of one direction, a link manager must deliver the same messages in the
 * same order as libknet, drop the rest, and send the same replies to pings and probes (knet-wire 3).
 */
final class DeliveryCheck {
    private static final long START_MILLIS = 3000;
    private static final int REPLY_BYTES = 9;

    private final KnetRecording recording;
    private final RecordingCrypto seals;
    private final Providers providers;
    private final boolean toA;
    private final VirtualClock clock = new VirtualClock();
    private final VirtualLoop loop = new VirtualLoop(clock);
    private final VirtualNetwork network = new VirtualNetwork(clock, 0);
    private final List<Peer> peers = new ArrayList<>();
    private final List<byte[]> responses = new ArrayList<>();

    DeliveryCheck(KnetRecording recording, RecordingCrypto seals, Providers providers, boolean toA) {
        this.recording = recording;
        this.seals = seals;
        this.providers = providers;
        this.toA = toA;
    }

    /**
     * Feeds the datagrams of the direction.
     *
     * @param datagrams all of the recording
     * @param packets those of them that could be opened, by number
     */
    void run(List<RecordedDatagram> datagrams, Map<Integer, Packet> packets) {
        network.interfaceMtuBytes = 65_535;
        int id = recording.hostId(toA);
        int peerId = recording.hostId(!toA);
        SortedMap<Integer, CryptoSettings> slots = recording.slots(toA);
        try (KnetNode node = new KnetNode(
                KnetSettings.defaults(id).withAccessLists(false),
                loop,
                network,
                providers.compressions(),
                RecordingCrypto.withCounterMode(providers.cryptos()))) {
            slots.forEach(node.knet()::setCrypto);
            if (!slots.isEmpty()) {
                int first = firstSlot(datagrams);
                node.knet().useCrypto(first);
                node.knet().setClearTrafficAllowed(isUnencryptedAllowed(datagrams));
            }
            node.knet().addHost(peerId, toA ? "B" : "A");
            for (int link : recording.links()) {
                peers.add(new Peer(peerId, id, link));
                node.link(peerId, link, recording.isIpv6(), false);
            }
            clock.runMillis(START_MILLIS);
            node.takeDelivered();
            responses.clear();
            feed(node, datagrams, packets);
        }
    }

    private void feed(KnetNode node, List<RecordedDatagram> datagrams, Map<Integer, Packet> packets) {
        int peerId = recording.hostId(!toA);
        List<byte[]> delivered = new ArrayList<>();
        for (RecordedDatagram datagram : datagrams) {
            if (datagram.isFromA == toA || datagram.isDropped || datagram.isCut) {
                continue;
            }
            if (!node.isConnected(peerId, datagram.link)) {
                throw new Mismatch(datagram.number, "link " + datagram.link + " is down when the datagram arrives");
            }
            Packet packet = packets.get(datagram.number);
            long droppedBefore = dropped(node);
            network.inject(
                    VirtualNetwork.address(peerId, datagram.link, recording.isIpv6()),
                    VirtualNetwork.address(node.hostId(), datagram.link, recording.isIpv6()),
                    packet == null ? datagram.bytes : forChannelZero(packet));
            clock.runMillis(1);
            List<byte[]> now = node.takeDelivered();
            delivered.addAll(now);
            if (recording.isScripted()) {
                compare(datagram.number, datagram.delivers(), now);
                checkDropped(datagram, now.isEmpty(), dropped(node) - droppedBefore);
            }
        }
        if (!recording.isScripted()) {
            if (recording.root.path("delivered").isEmpty()) {
                compareMessages(packets, delivered);
            } else {
                compare(Mismatch.WHOLE_FILE, expected(), delivered);
            }
            compareResponses(datagrams, packets);
        }
    }

    /** Every dropped packet is counted exactly once, whatever the reason. */
    private static void checkDropped(RecordedDatagram datagram, boolean isNothingDelivered, long dropped) {
        boolean isData = datagram.isOfType("DATA");
        boolean isPartOfMessage = isData && datagram.field("frag_num") > 1;
        if (!isPartOfMessage && !datagram.isOfType("PING")) {
            Mismatch.requireEqual(
                    datagram.number, "the number of counted drops", isNothingDelivered ? 1L : 0L, dropped);
        }
    }

    /** Returns the number of dropped packets, excluding abandoned reassemblies. */
    private static long dropped(KnetNode node) {
        return node.knet().statistics().dropped().entrySet().stream()
                .filter(reason -> reason.getKey() != DropReason.INCOMPLETE)
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** The link manager listens on channel 0 only, as Corosync does; other channels that were open are changed to it. */
    private byte[] forChannelZero(Packet packet) {
        if (!packet.datagram().isOfType("DATA")) {
            return packet.datagram().bytes;
        }
        int channel = packet.plain()[Data.CHANNEL_OFFSET];
        if (channel == 0 || !recording.isOpen(channel)) {
            return packet.datagram().bytes;
        }
        byte[] changed = packet.plain().clone();
        changed[Data.CHANNEL_OFFSET] = 0;
        return seals.seal(packet.slot(), changed);
    }

    private List<JsonNode> expected() {
        List<JsonNode> expected = new ArrayList<>();
        for (JsonNode message : recording.root.get("delivered")) {
            if (JsonFields.text(message, "at", Mismatch.WHOLE_FILE).equals(toA ? "A" : "B")) {
                expected.add(message);
            }
        }
        return expected;
    }

    private static void compare(int datagram, List<JsonNode> expected, List<byte[]> delivered) {
        Mismatch.requireEqual(datagram, "the number of delivered messages", expected.size(), delivered.size());
        for (int i = 0; i < delivered.size(); i++) {
            Mismatch.requireEqual(
                    datagram,
                    "the length of delivered message " + (i + 1),
                    JsonFields.number(expected.get(i), "length", datagram),
                    delivered.get(i).length);
            Mismatch.requireEqual(
                    datagram,
                    "the hash of delivered message " + (i + 1),
                    JsonFields.text(expected.get(i), "sha256", datagram),
                    Payloads.sha256(delivered.get(i)));
        }
    }

    /** Without recorded deliveries, expects the packets' payloads. Between daemons, these must be Totem messages. */
    private void compareMessages(Map<Integer, Packet> packets, List<byte[]> delivered) {
        List<RecordedMessage> messages = RecordedMessage.in(List.copyOf(packets.values())).stream()
                .filter(message -> message.isFromA != toA && message.isComplete())
                .toList();
        Mismatch.requireEqual(
                Mismatch.WHOLE_FILE, "the number of delivered messages", messages.size(), delivered.size());
        for (int i = 0; i < messages.size(); i++) {
            RecordedMessage message = messages.get(i);
            Mismatch.requireSameBytes(
                    message.first().number(), "the delivered message", message.content(providers), delivered.get(i));
            TotemHeader.check(message, delivered.get(i));
        }
    }

    /** Checks that this node sent the same replies as libknet. */
    private void compareResponses(List<RecordedDatagram> datagrams, Map<Integer, Packet> packets) {
        for (RecordedDatagram datagram : datagrams) {
            Packet packet = packets.get(datagram.number);
            if (datagram.isFromA != toA
                    || packet == null
                    || !(datagram.isOfType("PONG") || datagram.isOfType("PMTUD_REPLY"))) {
                continue;
            }
            boolean isAnswered = responses.stream().anyMatch(response -> {
                byte[] own = response.clone();
                own[Header.PAD1_OFFSET] = packet.plain()[Header.PAD1_OFFSET];
                return Arrays.equals(own, packet.plain());
            });
            if (!isAnswered && !recording.isCorosync() && !isRequestCut(datagrams, datagram)) {
                throw new Mismatch(datagram.number, "Carousel did not send this reply");
            }
        }
    }

    /** A request of which only the beginning is recorded cannot be fed. */
    private static boolean isRequestCut(List<RecordedDatagram> datagrams, RecordedDatagram response) {
        return response.isOfType("PMTUD_REPLY")
                && datagrams.stream()
                        .anyMatch(request -> request.isCut
                                && request.isFromA != response.isFromA
                                && request.field("size") == response.field("size"));
    }

    private int firstSlot(List<RecordedDatagram> datagrams) {
        for (RecordedDatagram datagram : datagrams) {
            if (datagram.isFromA == toA && datagram.slot != RecordedDatagram.UNKNOWN_SLOT) {
                return datagram.slot;
            }
        }
        return recording.slots(toA).firstKey();
    }

    private boolean isUnencryptedAllowed(List<RecordedDatagram> datagrams) {
        return recording.isScripted()
                ? recording.root.path("rx_clear_traffic_allowed").asBoolean(true)
                : datagrams.stream().anyMatch(datagram -> datagram.slot == 0);
    }

    /**
     * Keeps a link up by replying to pings and probes. It sends nothing else, so all other traffic comes from the
     * recording.
     */
    private final class Peer implements TransportListener {
        private final int id;
        private final TransportLink link;

        Peer(int id, int target, int number) {
            this.id = id;
            try {
                TransportEndpoint endpoint = network.provider("udp")
                        .open(
                                loop,
                                VirtualNetwork.address(id, number, recording.isIpv6()),
                                TransportSettings.DEFAULT,
                                this);
                link = endpoint.connect(VirtualNetwork.address(target, number, recording.isIpv6()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void received(ByteBuffer packet, InetSocketAddress source) {
            byte[] bytes = new byte[packet.remaining()];
            packet.get(packet.position(), bytes);
            int slot = seals.slotOf(bytes);
            byte @Nullable [] plain = seals.open(Mismatch.WHOLE_FILE, slot, bytes);
            if (plain == null) {
                return;
            }
            ByteBuffer header = ByteBuffer.wrap(plain);
            switch (Header.type(header, 0)) {
                case Header.TYPE_PING -> response(Header.TYPE_PONG, header, plain, plain.length, slot);
                case Header.TYPE_PMTUD -> response(Header.TYPE_PMTUD_REPLY, header, plain, REPLY_BYTES, slot);
                default -> responses.add(plain);
            }
        }

        private void response(int type, ByteBuffer header, byte[] plain, int lengthBytes, int slot) {
            Header.convertToResponse(header, 0, type, id);
            byte[] sealed = seals.seal(slot, Arrays.copyOf(plain, lengthBytes));
            link.send(ByteBuffer.wrap(sealed), sealed.length);
        }

        @Override
        public void packetTooLong(TransportLink refused, int packetSizeBytes, int pathMtuBytes) {}

        @Override
        public void unreachable(TransportLink refused, String reason) {}
    }
}
