package carousel.service.maglev.internal.common.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.host.NeighbourFrames.Frame;
import java.net.InetAddress;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NeighbourFramesTest {
    private static final long OWNER = 0xfe00_0000_0001L;
    private static final long PEER = 0x0200_8000_0002L;

    private static Frame parse(byte[] frame) {
        return NeighbourFrames.parse(frame, frame.length).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.10, 0.0.0.0", "2001:db8::10, 2001:db8::2", "2001:db8::10, ::"})
    void probeIsAnsweredAndAnnouncementIsNot(String text, String sourceText) {
        InetAddress address = Packets.address(text);
        InetAddress source = Packets.address(sourceText);
        Frame probe = parse(NeighbourFrames.probe(PEER, address, source));
        assertEquals(new Frame(PEER, source, Optional.of(address)), probe);
        Frame claim = new Frame(OWNER, address, Optional.empty());
        assertEquals(claim, parse(NeighbourFrames.response(OWNER, address, probe)));
        assertEquals(claim, parse(NeighbourFrames.announcement(OWNER, address)));
        assertEquals(probe, parse(NeighbourFrames.request(PEER, address, source, OptionalLong.empty())));
        assertEquals(probe, parse(NeighbourFrames.request(PEER, address, source, OptionalLong.of(OWNER))));
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.10, 0.0.0.0", "2001:db8::10, 2001:db8::2", "2001:db8::10, ::"})
    void tagDoesNotChangeTheMeaningOfProbe(String address, String source) {
        byte[] probe = NeighbourFrames.probe(PEER, Packets.address(address), Packets.address(source));
        assertEquals(Optional.empty(), NeighbourFrames.tag(probe));
        for (ProbeTag.Role role : ProbeTag.Role.values()) {
            ProbeTag tag = new ProbeTag(role, 255, -2);
            byte[] tagged = NeighbourFrames.withTag(probe, tag);
            assertEquals(parse(probe), parse(tagged));
            assertEquals(Optional.of(tag), NeighbourFrames.tag(tagged));
        }
    }

    @Test
    void rejectsTruncatedForwardedAndCorruptedFrames() {
        byte[] valid = NeighbourFrames.announcement(OWNER, Packets.address("2001:db8::10"));
        for (int length = -1; length < valid.length; length++) {
            assertTrue(NeighbourFrames.parse(valid, length).isEmpty());
        }
        Random random = new Random(1);
        for (int at = NeighbourFrames.NEXT_HEADER - 2; at < valid.length; at++) {
            byte[] changed = valid.clone();
            changed[at] = (byte) (changed[at] ^ (1 + random.nextInt(255)));
            assertTrue(NeighbourFrames.parse(changed, changed.length).isEmpty(), "byte " + at);
        }
    }
}
