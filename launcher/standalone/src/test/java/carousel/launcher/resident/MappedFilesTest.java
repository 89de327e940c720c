package carousel.launcher.resident;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MappedFilesTest {
    private static final Path MODULES = Path.of(System.getProperty("java.home"), "lib/modules");

    @Test
    void selectsReadableMappingsOfFilesOnDisk() {
        assertEquals(
                List.of(new MappedFiles.Mapping(0x7f00001000L, 0x2000, false, "/my tmp/lib.so (deleted)")),
                MappedFiles.parse("""
                        7f00001000-7f00003000 r-xp 00000000 fe:00 12   /my tmp/lib.so (deleted)
                        7f00003000-7f00004000 ---p 00002000 fe:00 12   /my tmp/lib.so (deleted)
                        7f00004000-7f00005000 rw-s 00000000 00:19 7    /dev/shm/qb-1-2-3/qb-data
                        7f00005000-7f00006000 rw-p 00000000 00:00 0    [stack]
                        """));
    }

    @Test
    void makesAllCodeOfTheJvmResident() throws IOException {
        new MappedFiles(null).populate();
        Matcher code = Pattern.compile("r-xp .*/libjvm\\.so\nSize: +(\\d+) kB\n(?:.*\n)*?Rss: +(\\d+) kB")
                .matcher(Files.readString(Path.of("/proc/self/smaps")));
        assertTrue(code.find());
        assertEquals(code.group(1), code.group(2));
    }

    @Test
    void findsTheClassesOfAModuleInTheImage() throws IOException {
        BitSet base = ModuleImage.read(MODULES).blocks(Set.of("java.base"));
        assertTrue(base.get(blockOf("/java/util/concurrent/Phaser.class")));
        assertTrue((long) base.cardinality() * ModuleImage.BLOCK_BYTES < Files.size(MODULES) / 2);
    }

    @Test
    void listsTheClassesOfAPackage() throws IOException {
        List<String> names = ModuleImage.read(MODULES)
                .classes("java.base", (parent, name) -> parent.equals("java/util/zip") && name.startsWith("Adler"));
        assertEquals(List.of("java.util.zip.Adler32"), names);
    }

    @Test
    void takesTheWholeImageIfItsFormatIsUnknown(@TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("modules"), new byte[2 * ModuleImage.BLOCK_BYTES + 1]);
        assertEquals(3, ModuleImage.read(file).blocks(Set.of("java.base")).cardinality());
    }

    private static int blockOf(String resource) throws IOException {
        try (InputStream in = Object.class.getResourceAsStream(resource);
                FileChannel channel = FileChannel.open(MODULES)) {
            assertNotNull(in);
            ByteBuffer wanted = ByteBuffer.wrap(in.readAllBytes());
            ByteBuffer image = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
            long first = wanted.getLong(0);
            for (int at = 0; at + wanted.limit() <= image.limit(); at++) {
                if (image.getLong(at) == first
                        && image.slice(at, wanted.limit()).equals(wanted)) {
                    return at / ModuleImage.BLOCK_BYTES;
                }
            }
            throw new AssertionError(resource + " is not in " + MODULES);
        }
    }
}
