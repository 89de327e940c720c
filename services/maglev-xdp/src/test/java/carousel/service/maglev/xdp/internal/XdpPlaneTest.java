package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.internal.maglev.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the errors of a failed installation. Nothing is attached to a network interface. */
class XdpPlaneTest {
    @TempDir
    Path directory;

    private final States states = States.usual();

    private String failure(List<String> interfaces) throws IOException {
        Kernel.with(states.build()); // skips the test where nothing can be loaded
        states.interfaces = interfaces;
        try (XdpPlane plane = new XdpPlane(directory, System::nanoTime, 1)) {
            IOException failure = assertThrows(IOException.class, () -> plane.install(states.build()));
            assertEquals(Map.of(), plane.counters());
            assertEquals(new Verdict.Passed(), plane.trace(Packets.tcp("10.9.1.5", 1, States.WEB, 80, Packets.SYN)));
            return String.valueOf(failure.getMessage());
        }
    }

    @Test
    void reportsMissingInterface() throws IOException {
        assertEquals(
                "Network interface no-such-one does not exist. Correct maglev.interfaces.",
                failure(List.of("no-such-one", "lo")));
    }

    @Test
    void loadsNoProgramAfterClose() {
        XdpPlane plane = new XdpPlane(directory, System::nanoTime, 1);
        plane.close();
        assertEquals(
                List.of("The XDP bundle has stopped."),
                plane.reconcile(states.build()).problems());
    }

    @Test
    void requiresBpfFileSystemForPersistence() throws IOException {
        states.persistent = true;
        assertEquals(
                directory
                        + " is not a BPF file system, which maglev.persistent requires. Mount one with \"mount -t bpf bpf "
                        + directory + "\".",
                failure(List.of("lo")));
    }
}
