package carousel.itest.simulator.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifyTotemCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final PrintStream standardOut = System.out;
    private final PrintStream standardErr = System.err;

    @TempDir
    Path directory;

    @BeforeEach
    void redirect() {
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void restore() {
        System.setOut(standardOut);
        System.setErr(standardErr);
    }

    private static Path captures() throws URISyntaxException {
        return Path.of(Objects.requireNonNull(VerifyTotemCommandTest.class.getResource("/captures"))
                .toURI());
    }

    private void copy(String name, int from, byte[] change) throws IOException, URISyntaxException {
        byte[] bytes;
        try (InputStream in =
                new GZIPInputStream(Files.newInputStream(captures().resolve(name)))) {
            bytes = in.readAllBytes();
        }
        System.arraycopy(change, 0, bytes, from, change.length);
        try (OutputStream to = new GZIPOutputStream(Files.newOutputStream(directory.resolve(name)))) {
            to.write(bytes);
        }
    }

    @Test
    void acceptsTheBuiltInCaptures() throws URISyntaxException {
        assertEquals(0, VerifyTotemCommand.run(captures().toString()));
        assertEquals(
                "replays that matched the daemon: 12\n7 captures, 15381 datagrams, 0 failed\n",
                out.toString(StandardCharsets.UTF_8));
        assertEquals("", err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void failsACaptureWithAMalformedDatagram() throws IOException, URISyntaxException {
        int firstDatagram = 24 + 16 + 14 + 20 + 8;
        copy("udpu-3node.pcap.gz", firstDatagram + 3, new byte[] {9});
        copy("knet-3node-restart.pcap.gz", 0, new byte[0]);
        assertEquals(1, VerifyTotemCommand.run(directory.toString()));
        assertEquals(
                "replays that matched the daemon: 2\n2 captures, 1612 datagrams, 1 failed\n",
                out.toString(StandardCharsets.UTF_8));
        assertEquals(
                "udpu-3node.pcap.gz: 1 of 1350 datagrams failed, the first: datagram 1 has wrong type\n",
                err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void failsFilesThatAreNotCaptures() throws IOException, URISyntaxException {
        copy("udpu-3node.pcap.gz", 24 + 8, new byte[] {-1, -1, -1, 127});
        Files.writeString(directory.resolve("text.pcap.gz"), "no capture");
        Files.writeString(directory.resolve("ignored.txt"), "no capture");
        assertEquals(1, VerifyTotemCommand.run(directory.toString()));
        assertEquals(
                "replays that matched the daemon: 0\n2 captures, 0 datagrams, 2 failed\n",
                out.toString(StandardCharsets.UTF_8));
        assertEquals(
                "text.pcap.gz: Not in GZIP format\nudpu-3node.pcap.gz: frame 1 is truncated\n",
                err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void failsAReplayThatDiffersFromTheDaemon() throws IOException, URISyntaxException {
        copy("knet-3node-restart.pcap.gz", 0, new byte[0]);
        String place = "knet-3node-restart node=1 token=2000 start=three messages=17 until=100 missing=";
        Files.writeString(directory.resolve("replays.txt"), "# two\n" + place + "1\n" + place + "0\n");
        assertEquals(1, VerifyTotemCommand.run(directory.toString()));
        assertTrue(out.toString(StandardCharsets.UTF_8).startsWith("replays that matched the daemon: 1\n"));
        assertTrue(
                err.toString(StandardCharsets.UTF_8)
                        .startsWith("knet-3node-restart, replay of node 1: 1 differences, the first: tokens that"),
                err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void rejectsAnInvalidReplayListWithTheLineNumber() throws IOException, URISyntaxException {
        copy("knet-3node-restart.pcap.gz", 0, new byte[0]);
        for (String bad :
                new String[] {"x nodes=1", "x node=1 token=ten", "x node=1 token=1000 start=later", "x node=1"}) {
            Files.writeString(directory.resolve("replays.txt"), "\n" + bad + "\n");
            assertEquals(2, VerifyTotemCommand.run(directory.toString()), bad);
        }
        assertTrue(err.toString(StandardCharsets.UTF_8).contains("replays.txt:2: token= is missing"));
    }

    @Test
    void reportsUsageErrors() {
        assertEquals(2, VerifyTotemCommand.run());
        assertEquals(2, VerifyTotemCommand.run(directory.resolve("absent").toString()));
        assertTrue(
                err.toString(StandardCharsets.UTF_8).contains("there is no directory " + directory.resolve("absent")));
        assertEquals(2, VerifyTotemCommand.run(directory.toString()));
        assertTrue(err.toString(StandardCharsets.UTF_8).contains("contains no captures (*.pcap.gz)"));
        assertEquals("", out.toString(StandardCharsets.UTF_8));
    }
}
