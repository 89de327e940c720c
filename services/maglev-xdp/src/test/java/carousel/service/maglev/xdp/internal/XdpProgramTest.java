package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class XdpProgramTest {
    @Test
    void rejectionNamesTheVerifiersReasonAndTheKernel() throws IOException {
        Kernel.with(States.usual().build()); // skips the test if this host cannot load the unchanged program
        // The verifier allows some helper functions only under a licence that is compatible with the GPL.
        byte[] object = new String(XdpProgram.read(), StandardCharsets.ISO_8859_1)
                .replace("Dual BSD/GPL", "Not the same")
                .getBytes(StandardCharsets.ISO_8859_1);
        String message =
                String.valueOf(assertThrows(IOException.class, () -> new XdpProgram(object, 128, 1024, null, null))
                        .getMessage());
        assertTrue(
                message.startsWith("The verifier of Linux " + System.getProperty("os.version")
                        + " rejected the XDP program: cannot call GPL-restricted function"),
                message);
    }
}
