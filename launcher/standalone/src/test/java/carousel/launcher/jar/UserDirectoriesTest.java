package carousel.launcher.jar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserDirectoriesTest {
    private static final String BUILD = "cache/carousel-full-0.8.0-0123456789abcdef/";
    private static final String OTHER_BUILD = "cache/carousel-minimal-0.8.0-fedcba9876543210/";

    @TempDir
    Path home;

    private void create(String... files) throws IOException {
        for (String file : files) {
            Files.createDirectories(home.resolve(file).resolveSibling(""));
            Files.writeString(home.resolve(file), file);
        }
    }

    private List<String> complete(String... arguments) throws IOException {
        return new UserDirectories(home.resolve("kept"), home.resolve("cache")).complete(List.of(arguments));
    }

    private void assertRejects(String... directories) {
        String message = assertThrows(IOException.class, this::complete).toString();
        for (String directory : directories) {
            assertTrue(message.contains(home.resolve(directory).toString()), message);
            assertTrue(Files.exists(home.resolve(directory)), directory);
        }
    }

    @Test
    void movesTheFilesOfTheOnlyUsedBuild() throws IOException {
        List<String> files = List.of("state/ringid_1", "etc/jvm.options", "deploy/orders.jar");
        for (String file : files) {
            create(BUILD + file);
        }
        create(OTHER_BUILD + "etc/README", OTHER_BUILD + "deploy/README");

        List<String> first = complete();

        assertEquals(first, complete());
        assertEquals(home.resolve("kept/state").toString(), UserDirectories.option(first, "state"));
        for (String file : files) {
            assertEquals(BUILD + file, Files.readString(home.resolve("kept/" + file)));
        }
    }

    @Test
    void completesAnInterruptedMove() throws IOException {
        create("kept/state/ringid_1", BUILD + "deploy/orders.jar");

        complete();

        assertTrue(Files.exists(home.resolve("kept/deploy/orders.jar")));
    }

    @Test
    void rejectsSeveralUsedBuilds() throws IOException {
        create(BUILD + "state/ringid_1", OTHER_BUILD + "state/ringid_1");

        assertRejects(BUILD + "state", OTHER_BUILD + "state");
    }

    @Test
    void rejectsASecondStateFromARollback() throws IOException {
        create("kept/state/ringid_1", BUILD + "state/ringid_1");

        assertRejects("kept/state", BUILD + "state");
    }

    @Test
    void rejectsALinkThatAMoveCouldBreak() throws IOException {
        create("disk/ringid_1", BUILD + "etc/README");
        Files.createSymbolicLink(home.resolve(BUILD + "state"), Path.of("../../disk"));

        assertRejects(BUILD + "state");
    }

    @Test
    void leavesTheCacheAloneForANamedDirectoryAndForHelp() throws IOException {
        create(BUILD + "state/ringid_1");

        assertEquals("mine", UserDirectories.option(complete("--state", "mine"), "state"));
        assertEquals("mine", UserDirectories.option(complete("--state=mine"), "state"));
        assertEquals(List.of("--help"), complete("--help"));
        assertFalse(Files.exists(home.resolve("kept/state")));
    }

    @Test
    void needsAWritableHomeOnlyForFilesToKeep() throws IOException {
        create("kept");

        assertEquals(List.of("--state", "mine"), complete("--state", "mine"));
        assertRejects("kept");
    }
}
