package carousel.karaf.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateDirectoryTest {
    @TempDir
    Path base;

    @Test
    void newStateIsOutsideTheDirectoryThatKarafCleans() throws IOException {
        Path data = Files.createDirectory(base.resolve("data"));

        assertEquals(base.resolve("carousel"), StateDirectory.prepare(base, data));
    }

    @Test
    void movesTheStateOfAnEarlierRelease() throws IOException {
        Path earlier = Files.createDirectories(base.resolve("data/carousel"));
        Files.writeString(earlier.resolve("ringid_1"), "earlier");

        assertEquals(base.resolve("carousel"), StateDirectory.prepare(base, base.resolve("data")));
        assertEquals("earlier", Files.readString(base.resolve("carousel/ringid_1")));
        assertFalse(Files.exists(earlier));
    }

    @Test
    void keepsBothStatesAndUsesTheOneThatARollbackWrote() throws IOException {
        Path inside = Files.createDirectories(base.resolve("data/carousel"));
        Path newer = Files.writeString(inside.resolve("ringid_1"), "newer");
        Path older = Files.writeString(
                Files.createDirectory(base.resolve("carousel")).resolve("ringid_1"), "older");

        assertEquals(inside, StateDirectory.prepare(base, base.resolve("data")));
        assertEquals("newer", Files.readString(newer));
        assertEquals("older", Files.readString(older));
    }

    @Test
    void doesNotBreakALinkToTheState() throws IOException {
        Files.createDirectory(base.resolve("disk"));
        Path data = Files.createDirectory(base.resolve("data"));
        Path link = Files.createSymbolicLink(data.resolve("carousel"), Path.of("../disk"));

        assertEquals(link, StateDirectory.prepare(base, data));
    }

    @Test
    void stateStaysInADataDirectoryThatIsElsewhere(@TempDir Path volume) throws IOException {
        Path state = Files.createDirectory(volume.resolve("carousel"));

        assertEquals(state, StateDirectory.prepare(base, volume));
    }

    @Test
    void newStateFollowsADataDirectoryThatIsElsewhere(@TempDir Path volume) throws IOException {
        Path link = Files.createSymbolicLink(base.resolve("data"), volume);

        assertEquals(volume.resolve("carousel"), StateDirectory.prepare(base, volume));
        assertEquals(link.resolve("carousel"), StateDirectory.prepare(base, link));
    }

    @Test
    void stateStaysInUseWhenTheDataDirectoryMoves(@TempDir Path volume) throws IOException {
        Path state = Files.createDirectory(base.resolve("carousel"));

        assertEquals(state, StateDirectory.prepare(base, volume));
    }
}
