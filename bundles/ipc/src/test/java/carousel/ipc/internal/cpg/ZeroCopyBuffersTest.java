package carousel.ipc.internal.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.os.internal.LibCSharedMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that zero-copy buffers are mapped and that their files are always removed (ipc-wire 9). */
@EnabledOnOs(OS.LINUX)
class ZeroCopyBuffersTest {
    private static final int MAX_BUFFERS = 300;

    @TempDir
    Path directory;

    private final MappingQuota allowance = new MappingQuota(MAX_BUFFERS);
    private int userId;
    private ZeroCopyBuffers buffers;

    @BeforeEach
    void make() throws IOException {
        userId = (int) Files.getAttribute(directory, "unix:uid");
        buffers = of(userId);
    }

    @AfterEach
    void close() {
        buffers.close();
    }

    private ZeroCopyBuffers of(int user) {
        return new ZeroCopyBuffers(new LibCSharedMemory(), directory, user, allowance);
    }

    /** Creates a buffer file as libcpg does, with a multicast request in it. */
    private Path file(String name, int messageBytes) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(56 + messageBytes)
                .order(ByteOrder.nativeOrder())
                .putInt(16, CpgRequests.MULTICAST)
                .putInt(24, CpgRequests.MULTICAST_BYTES + messageBytes)
                .putInt(48, messageBytes);
        return Files.write(directory.resolve(name), bytes.array());
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    private CorosyncStatus failure(Path file, long sizeBytes) {
        return assertThrows(CorosyncException.class, () -> buffers.allocate(file.toString(), sizeBytes))
                .status();
    }

    @Test
    void mapsHundredsOfBuffersAndUnlinksTheirFiles() throws IOException {
        for (int i = 1; i <= MAX_BUFFERS; i++) {
            buffers.allocate(file("corosync_zerocopy-" + i, i).toString(), 56 + i);
        }
        assertEquals(List.of(), files());
        for (int i = 1; i <= MAX_BUFFERS; i++) {
            assertEquals(
                    CpgRequests.MULTICAST_BYTES + i,
                    Objects.requireNonNull(buffers.request(i)).capacity());
        }
        assertEquals(CorosyncStatus.TRY_AGAIN, failure(file("corosync_zerocopy-more", 1), 57));
        assertEquals(List.of(), files(), "nor what is refused");
        assertTrue(buffers.free(7));
        assertFalse(buffers.free(7));
        assertNull(buffers.request(7));
        buffers.allocate(file("corosync_zerocopy-again", 1).toString(), 57);
        buffers.close();
        ZeroCopyBuffers others = of(userId);
        others.allocate(file("corosync_zerocopy-other", 1).toString(), 57);
        others.close();
    }

    @Test
    void systemQuotaAllowsThousandsOfBuffers() {
        assertTrue(MappingQuota.ofSystem().maxMappings() >= 10_000);
    }

    @Test
    void removesUnusableFileAndReleasesQuota() throws IOException {
        for (int i = 0; i <= MAX_BUFFERS; i++) {
            assertEquals(CorosyncStatus.INVALID_PARAM, failure(file("corosync_zerocopy-a", 0), 55));
            assertEquals(CorosyncStatus.LIBRARY, failure(file("corosync_zerocopy-b", 0), 57));
            assertEquals(CorosyncStatus.LIBRARY, failure(directory.resolve("corosync_zerocopy-none"), 57));
        }
        assertEquals(List.of(), files());
        buffers.allocate(file("corosync_zerocopy-c", 0).toString(), 56);
    }

    /** The node may run as root, and the client chooses the path. */
    @Test
    void leavesOtherFilesUntouched() throws IOException {
        Path other = file("other", 1);
        Path subdirectory = Files.createDirectory(directory.resolve("corosync_zerocopy-folder"));
        assertEquals(CorosyncStatus.INVALID_PARAM, failure(other, 57));
        assertEquals(CorosyncStatus.INVALID_PARAM, failure(directory.resolve("corosync_zerocopy-x/../other"), 57));
        assertEquals(CorosyncStatus.INVALID_PARAM, failure(subdirectory.resolve("corosync_zerocopy-y"), 57));
        buffers = of(userId + 1);
        assertEquals(CorosyncStatus.INVALID_PARAM, failure(file("corosync_zerocopy-z", 1), 57));
        assertEquals(List.of("corosync_zerocopy-folder", "corosync_zerocopy-z", "other"), files());
        assertEquals(0, ByteBuffer.wrap(Files.readAllBytes(other)).getLong(8));
    }

    @Test
    void linkIsNotFollowed() throws IOException {
        Path precious = file("precious", 1);
        Path link = Files.createSymbolicLink(directory.resolve("corosync_zerocopy-link"), precious);
        assertEquals(CorosyncStatus.LIBRARY, failure(link, 57));
        assertEquals(List.of("precious"), files());
        assertEquals(0, ByteBuffer.wrap(Files.readAllBytes(precious)).getLong(8));
    }

    /** Only as much of a large buffer is mapped as a message may have. */
    @Test
    void bufferMayBeLongerThanAnyMessage() throws IOException {
        buffers.allocate(file("corosync_zerocopy-long", 20 << 20).toString(), 56 + (20 << 20));
        assertNull(buffers.request(1), "it says that its message has 20 MiB");
    }
}
