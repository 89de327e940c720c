package carousel.service.notify.internal;

import carousel.api.os.FileErrors;
import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SNMP v3 counter {@code snmpEngineBoots}. It is stored in a file, because an SNMP manager discards traps unless
 * the counter rises with each start (RFC 3414, 2.2.2).
 *
 * <p>The counter is at least the number of minutes since 1970. This keeps it rising after an upgrade from Carousel
 * 0.2.0, which sent that number. It also rises if the file is lost, unless it was ahead of the clock.
 */
final class EngineBoots implements IntSupplier {
    static final String FILE_NAME = "snmp-engine-boots";

    private static final Logger LOG = LoggerFactory.getLogger("NOTIFY");

    /** Caps the clock-based minimum, so that a wrong clock cannot reach 2^31 - 1, which SNMP managers reject. */
    private static final long MAX_LOWER_BOUND = 1L << 30;

    private final Path file;
    private final InstantSource clock;
    private int boots;

    EngineBoots(Path file, InstantSource clock) {
        this.file = file;
        this.clock = clock;
    }

    /** Returns the value for this start. The first call reads and writes the file. */
    @Override
    public synchronized int getAsInt() {
        if (boots == 0) {
            long minutes = Math.min(TimeUnit.MILLISECONDS.toMinutes(clock.millis()), MAX_LOWER_BOUND);
            boots = (int) Math.min(Math.max(read(), minutes) + 1, Integer.MAX_VALUE - 1);
            write();
        }
        return boots;
    }

    private int read() {
        try {
            return Integer.parseUnsignedInt(Files.readString(file).strip()) & Integer.MAX_VALUE;
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException | NumberFormatException e) {
            LOG.warn(
                    "Cannot read the SNMP boot counter from {}: {}. It is derived from the clock instead.",
                    file,
                    FileErrors.reason(e));
            return 0;
        }
    }

    private void write() {
        try {
            AtomicFiles.writeDurable(file, (boots + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write {}: {}. SNMP managers may discard traps after the next restart.",
                    file,
                    FileErrors.reason(e));
        }
    }
}
