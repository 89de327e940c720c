package carousel.service.sam.internal.singleton.placement;

import carousel.api.process.ThreadPools;
import carousel.common.file.AtomicFiles;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32;

/** Stores the maintenance modes: a checksum, a format version and the modes. It exists only after the first change. */
public final class MaintenanceFile implements MaintenanceReplica.Store {
    private static final int VERSION = 1;

    private final Path file;

    /** Uses a file in the supervisor's directory. Its name starts with a dot, unlike that of an application. */
    public MaintenanceFile(Path directory) {
        file = directory.resolve(".maintenance");
    }

    /** Returns the stored modes. Blocks on the disk. */
    public MaintenanceModes read() throws IOException {
        if (Files.notExists(file)) {
            return MaintenanceModes.NONE;
        }
        Decoder in = new Decoder(Files.readAllBytes(file));
        try {
            int expected = in.getInt();
            ByteBuffer body = in.rest();
            if (expected != checksum(body)) {
                throw new IOException("its checksum is wrong");
            }
            in = new Decoder(body);
            if (in.getUnsignedByte() != VERSION) {
                throw new IOException("a later release has written it");
            }
            return MaintenanceModes.read(in, FencingTokens.MAX_TOKEN);
        } catch (IOException | BufferUnderflowException | IllegalArgumentException e) {
            String reason = e instanceof IOException ? e.getMessage() : "it is truncated or invalid";
            throw new IOException(
                    file + " is unreadable, because " + reason + "; copy the file from another node, or delete it", e);
        }
    }

    /** Writes the modes, and blocks until they would survive a power loss. */
    void writeNow(MaintenanceModes modes) throws IOException {
        Encoder content = new Encoder().putByte(VERSION);
        modes.write(content);
        ByteBuffer body = content.toBuffer();
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(checksum(body))
                .put(body)
                .array();
        AtomicFiles.writeDurable(file, bytes);
    }

    @Override
    public CompletableFuture<Void> write(MaintenanceModes modes) {
        CompletableFuture<Void> written = new CompletableFuture<>();
        ThreadPools.startWhenPossible("carousel-sam-maintenance", () -> {
            try {
                writeNow(modes);
                written.complete(null);
            } catch (IOException e) {
                written.completeExceptionally(e);
            }
        });
        return written;
    }

    private static int checksum(ByteBuffer body) {
        CRC32 sum = new CRC32();
        sum.update(body.duplicate());
        return (int) sum.getValue();
    }
}
