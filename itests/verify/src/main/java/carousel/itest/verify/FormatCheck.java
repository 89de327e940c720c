package carousel.itest.verify;

import carousel.itest.doubles.VirtualNetwork;
import carousel.itest.verify.network.Providers;
import carousel.knet.internal.crypto.CryptoOverhead;
import carousel.knet.internal.wire.Closing;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.MtuProbe;
import carousel.knet.internal.wire.PacketCheck;
import carousel.knet.internal.wire.Ping;
import carousel.knet.internal.wire.Relay;
import carousel.knet.internal.wire.Report;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Verifies each datagram separately: it must decrypt, decode to the recorded fields, and encode to the same bytes with
 * the recorded salt (knet-wire 1, 2.6). Replies must match a request, and probes must have the calculated size (5.2).
 */
final class FormatCheck {
    private static final int LAST_COMPRESSION_MODEL = 7;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final KnetRecording recording;
    private final RecordingCrypto seals;
    private final Providers providers;
    private final int headersBytes;
    private final List<Packet> requests = new ArrayList<>();
    private final List<Integer> probedMtusOfA = new ArrayList<>();
    private final List<Integer> probedMtusOfB = new ArrayList<>();

    FormatCheck(KnetRecording recording, RecordingCrypto seals, Providers providers) {
        this.recording = recording;
        this.seals = seals;
        this.providers = providers;
        this.headersBytes = VirtualNetwork.headersBytes(recording.isIpv6());
    }

    /** Checks the next datagram. Returns null for one that is intentionally unreadable. */
    @Nullable
    Packet check(RecordedDatagram datagram, List<RecordedDatagram> before) {
        if (datagram.decoded == null) {
            checkGarbage(datagram, before);
            return null;
        }
        Packet packet = open(datagram);
        if (datagram.plainBytes() >= 0) {
            Mismatch.requireEqual(datagram.number, "plain_len", datagram.plainBytes(), packet.plain().length);
        }
        checkReencrypted(packet);
        checkFields(packet);
        checkCompressionModel(packet);
        return packet;
    }

    /** The MTU of each node is one that a probe of it found (knet-wire 5.2). */
    void checkDataMtus() {
        checkDataMtu(true, probedMtusOfA);
        checkDataMtu(false, probedMtusOfB);
    }

    private void checkDataMtu(boolean ofA, List<Integer> probed) {
        int recorded = recording.dataMtu(ofA);
        if (recorded != 0 && !probed.isEmpty() && !probed.contains(recorded)) {
            throw new Mismatch(
                    Mismatch.WHOLE_FILE,
                    "data_mtu of node " + (ofA ? "A" : "B") + " is " + recorded + " in the recording, its probes found "
                            + probed);
        }
    }

    /**
     * libknet 1.25 may reply with a prefix of the encrypted request (knet-wire 10.1). A scripted peer may send
     * anything.
     */
    private static void checkGarbage(RecordedDatagram datagram, List<RecordedDatagram> before) {
        int source = datagram.prefixOf();
        if (source < 0) {
            return;
        }
        for (RecordedDatagram request : before) {
            if (request.number == source) {
                Mismatch.requireSameBytes(
                        datagram.number,
                        "the beginning of datagram " + source,
                        datagram.bytes,
                        Arrays.copyOf(request.bytes, datagram.bytes.length));
                return;
            }
        }
        throw new Mismatch(datagram.number, "it refers to datagram " + source + ", which does not precede it");
    }

    private Packet open(RecordedDatagram datagram) {
        int slot = datagram.slot;
        if (slot == RecordedDatagram.UNKNOWN_SLOT) {
            slot = seals.isEmpty() ? 0 : seals.slotOf(datagram.bytes);
        }
        if (datagram.isCut) {
            return new Packet(datagram, slot, rebuiltProbe(datagram));
        }
        byte @Nullable [] plain = seals.open(datagram.number, slot, datagram.bytes);
        if (plain == null) {
            throw new Mismatch(datagram.number, "crypto slot " + slot + " cannot decrypt it");
        }
        return new Packet(datagram, slot, plain);
    }

    /** Only the start of a long encrypted probe is recorded, but its plaintext is known. */
    private static byte[] rebuiltProbe(RecordedDatagram datagram) {
        if (!datagram.isOfType("PMTUD")) {
            throw new Mismatch(datagram.number, "it is truncated but is not an MTU probe");
        }
        byte[] plain = new byte[datagram.plainBytes()];
        ByteBuffer probe = ByteBuffer.wrap(plain);
        MtuProbe.put(probe, 0, datagram.field("node"), datagram.field("link"), datagram.field("size"));
        plain[Header.PAD1_OFFSET] = (byte) datagram.field("byte4");
        return plain;
    }

    private void checkReencrypted(Packet packet) {
        if (packet.slot() == 0) {
            return;
        }
        RecordedDatagram datagram = packet.datagram();
        for (byte[] sealed : seals.reencrypt(datagram.number, packet.slot(), packet.plain(), datagram.bytes)) {
            if (datagram.isCut) {
                Mismatch.requireEqual(datagram.number, "the encrypted length", datagram.lengthBytes, sealed.length);
                Mismatch.requireEqual(datagram.number, "the hash", datagram.sha256(), Payloads.sha256(sealed));
            }
            Mismatch.requireSameBytes(
                    datagram.number,
                    "the packet encrypted with the recorded salt",
                    datagram.bytes,
                    datagram.isCut ? Arrays.copyOf(sealed, datagram.bytes.length) : sealed);
        }
    }

    /** Reports a missing model here, because the later checks would fail with a misleading reason. */
    private void checkCompressionModel(Packet packet) {
        if (packet.datagram().isOfType("DATA")) {
            int model = packet.datagram().field("compress");
            if (model <= LAST_COMPRESSION_MODEL && model != 0 && providers.compression(model) == null) {
                throw new Mismatch(packet.number(), "no provider supports compression model " + model);
            }
        }
    }

    private void checkFields(Packet packet) {
        RecordedDatagram datagram = packet.datagram();
        JsonNode decoded = Objects.requireNonNull(datagram.decoded);
        String type = JsonFields.text(decoded, "type", datagram.number);
        switch (type) {
            case "DATA" -> checkData(packet);
            case "PING", "PONG" -> checkPing(packet, type);
            case "PMTUD", "PMTUD_REPLY" -> checkPmtud(packet, type);
            default -> {
                ByteBuffer header = ByteBuffer.wrap(packet.plain());
                checkHeader(packet, header);
                Mismatch.requireEqual(
                        datagram.number, "type", type, "0x" + Integer.toHexString(Header.type(header, 0)));
            }
        }
    }

    private void checkHeader(Packet packet, ByteBuffer header) {
        PacketCheck verdict = validate(header, packet.plain().length);
        if (verdict != PacketCheck.ACCEPTED && !recording.isScripted()) {
            throw new Mismatch(packet.number(), "it is rejected as malformed: " + verdict.description());
        }
        check(packet, "version", Header.version(header, 0));
        check(packet, "node", Header.node(header, 0));
        check(packet, "byte4", packet.plain()[Header.PAD1_OFFSET] & 0xff);
        check(packet, "byte5", packet.plain()[Header.PAD2_OFFSET] & 0xff);
    }

    /** Validates the common header and then the fields of the packet's type. */
    private static PacketCheck validate(ByteBuffer packet, int length) {
        PacketCheck check = Header.validate(packet, 0, length);
        if (check != PacketCheck.ACCEPTED) {
            return check;
        }
        return switch (Header.type(packet, 0)) {
            case Header.TYPE_DATA -> Data.validate(packet, 0, length);
            case Header.TYPE_PING -> Ping.validate(length);
            case Header.TYPE_PONG -> Ping.validatePong(length);
            case Header.TYPE_PMTUD, Header.TYPE_PMTUD_REPLY -> MtuProbe.validate(length);
            case Header.TYPE_RELAY -> Relay.validate(packet, 0, length);
            case Header.TYPE_REPORT -> Report.validate(packet, 0, length);
            case Header.TYPE_CLOSING -> length == Closing.LENGTH ? PacketCheck.ACCEPTED : PacketCheck.BAD_TYPE;
            default -> PacketCheck.BAD_TYPE;
        };
    }

    private void checkData(Packet packet) {
        byte[] bytes = packet.plain();
        ByteBuffer data = ByteBuffer.wrap(bytes);
        checkHeader(packet, data);
        check(packet, "seq", Data.sequence(data, 0));
        check(packet, "compress", Data.compressModel(data, 0));
        check(packet, "pad", bytes[Data.PAD_OFFSET] & 0xff);
        check(packet, "bcast", Data.isBroadcast(data, 0) ? 1 : 0);
        check(packet, "frag_num", Data.fragmentCount(data, 0));
        check(packet, "frag_seq", Data.fragmentNumber(data, 0));
        check(packet, "channel", Data.channel(data, 0));
        check(packet, "data_len", bytes.length - Data.HEADER_BYTES);

        byte[] written = bytes.clone();
        Arrays.fill(written, 0, Data.HEADER_BYTES, (byte) 0);
        ByteBuffer copy = ByteBuffer.wrap(written);
        Data.put(
                copy,
                0,
                Header.node(data, 0),
                Data.sequence(data, 0),
                Data.compressModel(data, 0),
                Data.isBroadcast(data, 0),
                Data.fragmentCount(data, 0),
                Data.fragmentNumber(data, 0),
                Data.channel(data, 0));
        written[Data.PAD_OFFSET] = bytes[Data.PAD_OFFSET];
        checkWritten(packet, written);
    }

    private void checkPing(Packet packet, String type) {
        byte[] bytes = packet.plain();
        ByteBuffer ping = ByteBuffer.wrap(bytes);
        checkHeader(packet, ping);
        check(packet, "link", Header.linkNumber(ping, 0));
        Mismatch.requireEqual(
                packet.number(), "tv_sec", (long) packet.datagram().field("tv_sec"), Ping.seconds(ping, 0));
        Mismatch.requireEqual(
                packet.number(), "tv_nsec", (long) packet.datagram().field("tv_nsec"), Ping.nanos(ping, 0));
        check(packet, "seq", Ping.sequence(ping, 0));
        check(packet, "timed", Ping.isTimed(ping, 0) ? 1 : 0);
        if (type.equals("PONG")) {
            checkReply(packet, ping, Header.TYPE_PONG);
            return;
        }
        Mismatch.requireEqual(packet.number(), "the type byte", Header.TYPE_PING, Header.type(ping, 0));
        requests.add(packet);
        byte[] written = new byte[Ping.LENGTH];
        ByteBuffer copy = ByteBuffer.wrap(written);
        Ping.put(
                copy,
                0,
                Header.node(ping, 0),
                Header.linkNumber(ping, 0),
                Ping.seconds(ping, 0) * NANOS_PER_SECOND + Ping.nanos(ping, 0),
                Ping.sequence(ping, 0),
                Ping.isTimed(ping, 0));
        checkWritten(packet, written);
    }

    private void checkPmtud(Packet packet, String type) {
        byte[] bytes = packet.plain();
        ByteBuffer pmtud = ByteBuffer.wrap(bytes);
        checkHeader(packet, pmtud);
        check(packet, "link", Header.linkNumber(pmtud, 0));
        check(packet, "size", MtuProbe.onWireBytes(pmtud, 0));
        check(packet, "fill_len", bytes.length - MtuProbe.HEADER_BYTES);
        if (type.equals("PMTUD_REPLY")) {
            checkReply(packet, pmtud, Header.TYPE_PMTUD_REPLY);
            return;
        }
        Mismatch.requireEqual(packet.number(), "the type byte", Header.TYPE_PMTUD, Header.type(pmtud, 0));
        requests.add(packet);
        int payloadBytes = packet.datagram().lengthBytes;
        Mismatch.requireEqual(
                packet.number(), "the size of the probe", MtuProbe.onWireBytes(pmtud, 0), payloadBytes + headersBytes);
        CryptoOverhead overhead = seals.overhead(packet.slot());
        int mtu = overhead.dataMtu(payloadBytes);
        Mismatch.requireEqual(packet.number(), "the plain length of the probe", bytes.length, mtu + Header.MAX_BYTES);
        Mismatch.requireEqual(
                packet.number(),
                "the encrypted length of the probe",
                payloadBytes,
                overhead.encryptedBytes(bytes.length));
        if (!packet.datagram().isDropped) {
            (packet.datagram().isFromA ? probedMtusOfA : probedMtusOfB).add(mtu);
        }
        byte[] written = new byte[bytes.length];
        ByteBuffer copy = ByteBuffer.wrap(written);
        MtuProbe.put(copy, 0, Header.node(pmtud, 0), Header.linkNumber(pmtud, 0), MtuProbe.onWireBytes(pmtud, 0));
        checkWritten(packet, written);
    }

    private static void check(Packet packet, String name, int own) {
        Mismatch.requireEqual(packet.number(), name, packet.datagram().field(name), own);
    }

    /** Padding bytes are arbitrary, and a scripted peer may send any version. */
    private void checkWritten(Packet packet, byte[] written) {
        if (recording.isScripted()) {
            written[0] = packet.plain()[0];
        }
        written[Header.PAD1_OFFSET] = packet.plain()[Header.PAD1_OFFSET];
        written[Header.PAD2_OFFSET] = packet.plain()[Header.PAD2_OFFSET];
        Mismatch.requireSameBytes(packet.number(), "the re-encoded packet", packet.plain(), written);
    }

    /** Checks that the recorded reply equals Carousel's reply to an earlier request. */
    private void checkReply(Packet response, ByteBuffer header, int type) {
        for (Packet request : requests) {
            byte[] own = Arrays.copyOf(request.plain(), response.plain().length);
            ByteBuffer packet = ByteBuffer.wrap(own);
            Header.convertToResponse(packet, 0, type, Header.node(header, 0));
            // a development node turns a 0 in this byte into 1 (knet-wire 1.4)
            own[Header.PAD1_OFFSET] = response.plain()[Header.PAD1_OFFSET];
            if (request.datagram().isFromA != response.datagram().isFromA && Arrays.equals(own, response.plain())) {
                return;
            }
        }
        // a capture of two daemons keeps only some of the pings
        if (!recording.isCorosync()) {
            throw new Mismatch(response.number(), "the reply matches no earlier request");
        }
    }
}
