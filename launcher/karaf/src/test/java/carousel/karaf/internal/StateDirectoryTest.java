package carousel.karaf.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

        assertEquals(base.resolve("carousel"), StateDirectory.of(base, data));
    }

    @Test
    void stateOfAnEarlierReleaseStaysInUse() throws IOException {
        Path earlier = Files.createDirectories(base.resolve("data/carousel"));

        assertEquals(earlier, StateDirectory.of(base, base.resolve("data")));
    }

    @Test
    void newStateFollowsADataDirectoryThatIsElsewhere(@TempDir Path volume) throws IOException {
        Path link = Files.createSymbolicLink(base.resolve("data"), volume);

        assertEquals(volume.resolve("carousel"), StateDirectory.of(base, volume));
        assertEquals(link.resolve("carousel"), StateDirectory.of(base, link));
    }

    @Test
    void stateStaysInUseWhenTheDataDirectoryMoves(@TempDir Path volume) throws IOException {
        Path state = Files.createDirectory(base.resolve("carousel"));

        assertEquals(state, StateDirectory.of(base, volume));
    }
}
