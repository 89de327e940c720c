package carousel.engine.internal.ring;

import carousel.api.internal.OpenPromises;
import carousel.api.internal.SubsystemLog;
import carousel.api.os.FileErrors;
import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32;
import org.slf4j.Logger;

/**
 * Passes the open promises from a clean stop to the next start (protocol rule O-16). The file names the ring sequence of
 * that stop, so it is void once any release, or Corosync, has formed a ring. Losing it only costs a wait.
 *
 * <pre>
 * version (1) | ring sequence (8) | remaining ms (8) | machine id (16) | boot id (16) | uptime in ms (8) |
 * for each holder: node id (4), last ring (8) | CRC-32 (4)
 * </pre>
 */
record PromisesFile(Path file) {
    private static final Logger LOG = SubsystemLog.ofProblems("TOTEM");
    private static final byte VERSION = 1;
    private static final int EMPTY_BYTES = 61;
    private static final int HOLDER_BYTES = 12;
    private static final int MAX_BYTES = EMPTY_BYTES + 65_535 * HOLDER_BYTES;

    void write(long ringSequence, OpenPromises promises, Uptime now) {
        ByteBuffer bytes = ByteBuffer.allocate(
                EMPTY_BYTES + HOLDER_BYTES * promises.lastRingByHolder().size());
        bytes.put(VERSION).putLong(ringSequence).putLong(promises.remainingMillis());
        for (UUID id : List.of(now.machineId(), now.bootId())) {
            bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        }
        bytes.putLong(now.millis());
        promises.lastRingByHolder()
                .forEach((nodeId, ring) -> bytes.putInt(nodeId).putLong(ring));
        bytes.putInt(checksum(bytes.array()));
        try {
            AtomicFiles.writePrivate(file, bytes.array());
        } catch (IOException e) {
            LOG.info("Cannot write {}, so the next start may wait as after a crash: {}", file, FileErrors.reason(e));
        }
    }

    /** Returns the rest of the promises if they were written at this ring sequence, and deletes the file. */
    Optional<OpenPromises> take(long ringSequence, Uptime now) {
        try {
            byte[] content;
            try (InputStream in = Files.newInputStream(file)) {
                content = in.readNBytes(MAX_BYTES);
            }
            Files.delete(file);
            return decode(content, ringSequence, now);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.info("Cannot use {}, so this start may wait as after a crash: {}", file, FileErrors.reason(e));
            return Optional.empty();
        }
    }

    private static Optional<OpenPromises> decode(byte[] content, long ringSequence, Uptime now) {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        if (content.length < EMPTY_BYTES
                || bytes.getInt(content.length - Integer.BYTES) != checksum(content)
                || bytes.get() != VERSION
                || bytes.getLong() != ringSequence) {
            return Optional.empty();
        }
        long remainingMillis = bytes.getLong();
        UUID machineId = new UUID(bytes.getLong(), bytes.getLong());
        Uptime stop = new Uptime(machineId, new UUID(bytes.getLong(), bytes.getLong()), 0, bytes.getLong());
        Map<Integer, Long> holders = new HashMap<>();
        while (bytes.remaining() >= HOLDER_BYTES + Integer.BYTES) {
            holders.put(bytes.getInt(), bytes.getLong());
        }
        return Optional.of(new OpenPromises(Math.max(0, remainingMillis - now.millisSince(stop)), holders));
    }

    private static int checksum(byte[] content) {
        CRC32 crc = new CRC32();
        crc.update(content, 0, content.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
