package carousel.blocks.internal.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** The name of a log segment or snapshot, and the checksums that tie its contents to their place. */
final class DataFile {
    private static final Pattern NAMES = Pattern.compile("(log|snapshot)-[0-9]+");

    private final String name;
    private final byte[] checksumPrefix;

    private DataFile(String owner, String name) {
        this.name = name;
        this.checksumPrefix = (owner + name).getBytes(UTF_8);
    }

    static DataFile segment(String owner, long number) {
        return new DataFile(owner, "log-" + number);
    }

    static DataFile snapshot(String owner, long number) {
        return new DataFile(owner, "snapshot-" + number);
    }

    static boolean isDataFile(String name) {
        return NAMES.matcher(name).matches();
    }

    static boolean isSegment(String name) {
        return name.startsWith("log-");
    }

    String name() {
        return name;
    }

    /**
     * Returns the checksum of a number that is stored at an offset. It covers the owner, the name and the offset too,
     * so that valid data in the wrong place, such as a block of a deleted file, is rejected.
     */
    CRC32C checksum(long offset, long number) {
        CRC32C crc = new CRC32C();
        crc.update(checksumPrefix);
        crc.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(offset)
                .putLong(number)
                .array());
        return crc;
    }
}
