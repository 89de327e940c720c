package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks forwarded packets against test vectors with the "don't fragment" flag. */
class ForwardingTest {
    private static final String SYN =
            "45000028123440003f065c840a090105c000020ac738005000000001000000005002faf020500000";

    private static Kernel kernel(Encapsulation encapsulation, String backend) throws IOException {
        return Kernel.with(States.usual()
                .backend("all", backend, encapsulation, State.UP)
                .slots("all", 13, backend)
                .build());
    }

    private static ByteBuffer hex(String digits) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(digits));
    }

    @ParameterizedTest
    @CsvSource({
        "GRE, 4500004000004000402f25d40a6300010a4d000b00000800",
        "IPIP, 4500003c00004000400426030a6300010a4d000b",
        "GUE, 4500004400004000401125ee0a6300010a4d000bc7cd17c000300000",
        "GUE_HEADER, 4500004800004000401125ea0a6300010a4d000bc7cd17c00034000000040000"
    })
    void encapsulatesInIpv4(Encapsulation encapsulation, String header) throws IOException {
        Kernel kernel = kernel(encapsulation, "10.77.0.11");
        assertEquals(header + SYN, kernel.sent(hex(SYN)));
    }

    @ParameterizedTest
    @CsvSource({
        "GRE, 002c2f40, 00000800",
        "IPIP, 00280440, ''",
        "GUE, 00301140, c7cd17c000300000",
        "GUE_HEADER, 00341140, c7cd17c00034000000040000"
    })
    void encapsulatesInIpv6(Encapsulation encapsulation, String second, String tunnel) throws IOException {
        Kernel kernel = kernel(encapsulation, "2001:db8:77::11");
        String addresses = "20010db8009900000000000000000001" + "20010db8007700000000000000000011";
        assertEquals("600287cd" + second + addresses + tunnel + SYN, kernel.sent(hex(SYN)));
        assertEquals("600287cd" + second + addresses + tunnel + SYN, kernel.sent(hex(SYN)), "of a known flow, too");
    }

    @Test
    void removesFramePadding() throws IOException {
        Kernel kernel = kernel(Encapsulation.IPIP, "10.77.0.11");
        assertEquals("4500003c00004000400426030a6300010a4d000b" + SYN, kernel.sent(hex(SYN + "eeeeeeeeeeee")));
    }
}
