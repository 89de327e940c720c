package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.BackendId;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.Verdict;
import com.sun.jna.Memory;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Traces a packet with the BPF program {@code trace}, a dry run of the forwarding program {@code maglev}. */
final class Tracer {
    private static final int ETHERNET_BYTES = 14;
    private static final int ETHERTYPE = 12;
    private static final int TRACE_BYTES = 24;

    private Tracer() {}

    static Verdict trace(KernelState state, ByteBuffer packet) throws IOException {
        if (packet.remaining() + ETHERNET_BYTES > TestRun.MAX_FRAME_BYTES) {
            return new Verdict.Passed(); // too long for a test run
        }
        XdpProgram program = state.program();
        program.put("traces", 0, Structs.zeroed(TRACE_BYTES));
        TestRun.Result result = TestRun.once(program.entry("trace"), frame(packet));
        Memory trace = program.get("traces", 0, TRACE_BYTES);
        if (result.action() == TestRun.DROP) {
            DropReason reason = Outcome.ALL.get(trace.getInt(8)).reason();
            return new Verdict.Dropped(reason == null ? DropReason.TX_ERROR : reason);
        }
        BackendId member = state.members().get(trace.getInt(16));
        String address = state.addressNames().get(trace.getInt(12));
        if (result.action() != TestRun.TX || member == null || address == null) {
            return new Verdict.Passed();
        }
        ByteBuffer sent = packet(result.frame());
        return new Verdict.Forwarded(
                address, member.pool(), member.name(), trace.getLong(0), trace.getInt(20) != 0, sent);
    }

    /** Returns the IP packet in a frame, without Ethernet header and padding. */
    static ByteBuffer packet(ByteBuffer frame) {
        boolean isV6 = (frame.get(ETHERNET_BYTES) & 0xf0) == 0x60;
        int length =
                isV6 ? 40 + (frame.getShort(ETHERNET_BYTES + 4) & 0xffff) : frame.getShort(ETHERNET_BYTES + 2) & 0xffff;
        return frame.slice(ETHERNET_BYTES, length);
    }

    /** Prepends an Ethernet header that matches the packet's IP version. */
    static byte[] frame(ByteBuffer packet) {
        byte[] frame = new byte[ETHERNET_BYTES + packet.remaining()];
        packet.get(packet.position(), frame, ETHERNET_BYTES, packet.remaining());
        boolean isV6 = packet.hasRemaining() && (packet.get(packet.position()) & 0xf0) == 0x60;
        ByteBuffer.wrap(frame).putShort(ETHERTYPE, (short) (isV6 ? 0x86dd : 0x0800));
        return frame;
    }
}
