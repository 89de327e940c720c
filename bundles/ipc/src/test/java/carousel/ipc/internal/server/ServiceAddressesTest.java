package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.ipc.internal.server.ServiceAddresses.Listening;
import carousel.os.internal.LibCLocalSockets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests abstract sockets, and socket files on hosts with libqb's switch file (ipc-wire 1). */
@EnabledOnOs(OS.LINUX)
class ServiceAddressesTest {
    private static final String NAME =
            "carousel-test-" + ProcessHandle.current().pid();

    @TempDir
    Path directory;

    private final LibCLocalSockets sockets = new LibCLocalSockets();
    private Path one;
    private Path other;
    private ServiceAddresses addresses;

    @BeforeEach
    void make() throws IOException {
        one = Files.createDirectory(directory.resolve("one"));
        other = directory.resolve("other");
        addresses = new ServiceAddresses(sockets, directory.resolve("switch"), List.of(one, other));
    }

    private void createSwitch() throws IOException {
        addresses = new ServiceAddresses(sockets, Files.createFile(directory.resolve("switch")), List.of(one, other));
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.list(one)) {
            return all.map(path -> path.getFileName().toString()).toList();
        }
    }

    @Test
    void usesAbstractSocketsByDefault() throws IOException {
        List<Listening> places = addresses.listen(NAME, 1);
        assertEquals(1, places.size());
        assertNull(places.get(0).file());
        assertEquals(List.of(), files());
        addresses.close(places.get(0));
    }

    @Test
    void createsSocketFileInEachExistingDirectory() throws IOException {
        createSwitch();
        List<Listening> places = addresses.listen(NAME, 1);
        assertEquals(
                List.of(one.resolve(NAME)), places.stream().map(Listening::file).toList());
        assertEquals(List.of(NAME), files());
        sockets.close(sockets.listen(NAME, 1)); // another process, perhaps on the host, has the name
        addresses.close(places.get(0));
        assertEquals(List.of(), files());
        Files.createDirectory(other);
        places = addresses.listen(NAME, 1);
        assertEquals(2, places.size());
        places.forEach(addresses::close);
    }

    @Test
    void doesNotReplaceSocketOfAnotherProcess() throws IOException {
        createSwitch();
        Files.createDirectory(other);
        int taken = sockets.listen(other.resolve(NAME), 1);
        IOException failure = assertThrows(IOException.class, () -> addresses.listen(NAME, 1));
        assertEquals(other.resolve(NAME) + ": Address already in use (98)", failure.getMessage());
        assertEquals(List.of(), files());
        assertTrue(Files.exists(other.resolve(NAME)));
        sockets.close(taken);
    }

    @Test
    void failsWhenNoDirectoryExists() throws IOException {
        createSwitch();
        Files.delete(one);
        IOException failure = assertThrows(IOException.class, () -> addresses.listen(NAME, 1));
        assertEquals(other.resolve(NAME) + ": No such file or directory (2)", failure.getMessage());
    }
}
