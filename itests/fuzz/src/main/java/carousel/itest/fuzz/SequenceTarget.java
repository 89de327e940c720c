package carousel.itest.fuzz;

import carousel.api.compression.CompressionProvider;
import carousel.api.compression.Compressor;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerKind;
import carousel.api.knet.PeerReport;
import carousel.api.knet.Route;
import carousel.itest.verify.network.Providers;
import carousel.knet.internal.wire.Closing;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.MtuProbe;
import carousel.knet.internal.wire.Ping;
import carousel.knet.internal.wire.Relay;
import carousel.knet.internal.wire.Report;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Long sequences of packets that are nearly right: the fuzzer chooses type, sender, link, sequence numbers, fragments, model,
 * channel and length, and when time passes. One byte for what to do, then what it needs.
 */
public final class SequenceTarget {
    private static final int MAX_PACKETS = 400;
    private static final Providers PROVIDERS = new Providers();

    private final Input input;
    private final LinkManagerHarness victim;
    private final int[] sequence = new int[2];

    private SequenceTarget(Input input, LinkManagerHarness victim) {
        this.input = input;
        this.victim = victim;
    }

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        Input input = new Input(bytes);
        try (LinkManagerHarness victim = LinkManagerHarness.unencrypted()) {
            SequenceTarget target = new SequenceTarget(input, victim);
            for (int i = 0; i < MAX_PACKETS && input.hasMore(); i++) {
                target.step();
            }
            victim.check();
        }
    }

    private void step() {
        int choice = input.nextByte();
        int from = choice >> 3 & 3;
        int host = Origin.host(from);
        int side = host == LinkManagerHarness.TWO_LINKS ? 0 : 1;
        switch (choice & 7) {
            case 0 ->
                send(
                        from,
                        LinkManagerHarness.data(
                                host, sequence[side] += input.nextByte(), 0, 1, 0, content(input.nextByte())));
            case 1 -> {
                // mostly the fragments of few messages, which may agree or not
                sequence[side] += choice >> 5;
                int count = input.nextByte();
                send(
                        from,
                        LinkManagerHarness.data(
                                host, sequence[side], 0, count, input.nextByte(), content(input.nextByte() * 257)));
            }
            case 2 ->
                send(
                        from,
                        LinkManagerHarness.data(
                                host, ++sequence[side], choice >> 5, 1, 0, input.next(input.nextByte())));
            case 3 -> send(from, compressed(host, ++sequence[side], 1 + (choice >> 5) % 7));
            case 4 -> send(from, ping(host, choice >> 5));
            case 5 -> send(from, choice >> 5 < 5 ? pmtud(host, choice >> 5) : addition(host, choice >> 5));
            case 6 ->
                send(
                        from,
                        channel(LinkManagerHarness.data(host, input.nextShort(), 0, 1, 0, content(1 + (choice >> 5)))));
            default -> victim.pass(choice >> 5 == 0 ? 1500 : choice >> 5);
        }
    }

    private void send(int from, byte[] packet) {
        victim.attack(Origin.host(from), Origin.link(from), packet);
    }

    private static byte[] content(int length) {
        return new byte[length];
    }

    private byte[] channel(byte[] packet) {
        packet[packet.length > 13 ? 13 : 0] = (byte) input.nextByte();
        return packet;
    }

    /** A good stream of the model with one byte changed, or none. */
    private byte[] compressed(int host, int number, int model) {
        CompressionProvider provider = PROVIDERS.compression(model);
        byte[] content = content(1 + input.nextShort());
        if (provider == null) {
            return LinkManagerHarness.data(host, number, model, 1, 0, content);
        }
        ByteBuffer stream = ByteBuffer.allocateDirect(content.length + 1024);
        try (Compressor compressor = provider.newCompressor(1)) {
            compressor.compress(ByteBuffer.wrap(content), stream);
        }
        byte[] changed = new byte[stream.flip().remaining()];
        stream.get(changed);
        if (changed.length > 0) {
            changed[input.nextByte() % changed.length] ^= (byte) input.nextByte();
        }
        return LinkManagerHarness.data(host, number, model, 1, 0, Arrays.copyOf(changed, Math.max(1, changed.length)));
    }

    private byte[] ping(int host, int link) {
        byte[] packet = new byte[Ping.LENGTH];
        ByteBuffer ping = ByteBuffer.wrap(packet);
        int flags = input.nextByte();
        Ping.put(ping, 0, host, link, (long) input.nextShort() << (flags >> 2), input.nextShort(), (flags & 1) != 0);
        if ((flags & 0x80) != 0) {
            Ping.putCarouselMark(ping, 0);
            Ping.putCapability(ping, 0);
        }
        if ((flags & 2) != 0) {
            Header.convertToResponse(ping, 0, Header.TYPE_PONG, host);
        }
        return packet;
    }

    private byte[] pmtud(int host, int link) {
        int size = input.nextShort();
        byte[] packet = new byte[Math.max(MtuProbe.HEADER_BYTES, size & 0xfff)];
        ByteBuffer probe = ByteBuffer.wrap(packet);
        MtuProbe.put(probe, 0, host, link, size);
        if ((size & 1) != 0) {
            Header.convertToResponse(probe, 0, Header.TYPE_PMTUD_REPLY, host);
        }
        return packet;
    }

    /** Returns a packet of one of Carousel's own types (knet-connectivity 2). */
    private byte[] addition(int host, int kind) {
        if (kind == 5) {
            byte[] packet = new byte[Closing.LENGTH];
            Closing.put(ByteBuffer.wrap(packet), 0, host, input.nextByte() & 3);
            return packet;
        }
        return kind == 6 ? report(host) : relayed(host);
    }

    /** Returns a valid report with one byte changed, or none. */
    private byte[] report(int host) {
        ByteBuffer report = ByteBuffer.allocate(Report.MAX_BYTES);
        ByteBuffer note = ByteBuffer.allocate(input.nextByte() / 2);
        Report.begin(report, host, new Report.Sender(input.nextByte(), input.nextByte(), 0, 0, 0, 0, 0, note));
        PathReport link = new PathReport(0, PathState.UP, 0, 100, 1446, false);
        for (int left = input.nextByte() & 7; left > 0; left--) {
            PeerReport peer = new PeerReport(node(), PeerKind.CAROUSEL, Route.DIRECT, 0, 0, false, List.of(link));
            Report.append(report, new Report.Entry(peer, true));
        }
        byte[] packet = Arrays.copyOf(report.array(), report.position());
        packet[input.nextByte() % packet.length] ^= (byte) input.nextByte();
        return packet;
    }

    private byte[] relayed(int host) {
        int origin = node();
        int target = node();
        byte[] inner = switch (input.nextByte() % 3) {
            case 0 -> ping(origin, 0);
            case 1 -> report(origin);
            default ->
                LinkManagerHarness.data(
                        origin,
                        input.nextByte(),
                        0,
                        input.nextByte() & 3,
                        input.nextByte() & 3,
                        content(2 * input.nextByte()));
        };
        ByteBuffer packet = ByteBuffer.allocate(Relay.HEADER_BYTES + inner.length);
        Relay.put(packet, 0, host, target);
        return packet.put(Relay.HEADER_BYTES, inner).array();
    }

    /** Returns a node id from 0 to 15, which includes all configured ones. */
    private int node() {
        return input.nextByte() & 15;
    }
}
