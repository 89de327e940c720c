package carousel.service.sam.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads what the file systems' own tools have written. */
class SuperblockTest {
    private static final long SIZE_BYTES = 320L << 20;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "mkfs.ext4|-q|-b|1024|-O|^64bit, debugfs|-w|-R|ssv state 3",
        "mkfs.ext4|-q|-b|4096, debugfs|-w|-R|ssv state 3",
        "mkfs.xfs|-q, xfs_db|-x|-c|sb 0|-c|write -d features_incompat 0x1b"
    })
    void findsTheSizeAndTheMarkOfDamage(String format, String damage) throws Exception {
        Path image = directory.resolve("image");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(SIZE_BYTES);
        }
        assertEquals(new Superblock(SIZE_BYTES, false), after(format, image));
        assertEquals(new Superblock(SIZE_BYTES, true), after(damage, image));
    }

    @Test
    void otherContentHasNoSize() {
        assertEquals(new Superblock(0, false), Superblock.parse(new byte[4096]));
        assertEquals(new Superblock(0, false), Superblock.parse(new byte[0]));
    }

    private static Superblock after(String commandLine, Path image) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(("/sbin/" + commandLine + "|" + image).split("\\|", -1)));
        assumeTrue(Files.isExecutable(Path.of(command.get(0))), command.get(0) + " is not installed");
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        List<String> output = process.inputReader().lines().toList();
        assertEquals(0, process.waitFor(), output::toString);
        try (InputStream in = Files.newInputStream(image)) {
            return Superblock.parse(in.readNBytes(4096));
        }
    }
}
