package carousel.service.sam.internal.application.requirement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks a service of the user "shop" against real files. The properties have the format of systemd 252. */
class UnitRequirementsTest {
    /** The check skips all paths in /tmp. */
    static final class InSharedMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            return Files.createTempDirectory(Path.of("/dev/shm"), "units");
        }
    }

    @TempDir(factory = InSharedMemory.class)
    Path directory;

    private final Map<String, String> unit = new HashMap<>(Map.of("Id", "shop.service", "User", "shop"));
    private boolean areDependenciesActive = true;

    @BeforeEach
    void install() throws IOException {
        write("good", "#!/bin/sh\n", "rwxr-xr-x");
        write("data", "", "rw-r--r--");
        write("foreign", "#!/bin/absent\n", "rwxr-xr-x");
        unit.put("ExecStartEx", command("DIR/good", ""));
    }

    private void write(String name, String content, String mode) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), content), PosixFilePermissions.fromString(mode));
    }

    private String command(String program, String flags) {
        String path = program.replace("DIR", directory.toString());
        return "{ path=" + path + " ; argv[]=" + path + " -v ; flags=" + flags
                + " ; start_time=[n/a] ; stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }";
    }

    private static void requireAccount(String user, String group) throws IOException {
        if (user.equals("absent") || group.equals("absent")) {
            throw new IOException("unknown account");
        }
    }

    private String problem() throws IOException {
        return UnitRequirements.problem(unit, values -> areDependenciesActive, UnitRequirementsTest::requireAccount)
                .orElse("")
                .replace("its unit shop.service would fail: ", "")
                .replace(directory.toString(), "DIR");
    }

    @ParameterizedTest
    @CsvSource({
        "ExecStartEx, DIR/good, '', ''",
        "ExecStartEx, DIR/my shop, '', there is no program DIR/my shop",
        "ExecStartEx, DIR/data, '', the file DIR/data is not executable",
        "ExecStartEx, DIR/foreign, '', there is no interpreter /bin/absent for DIR/foreign",
        "ExecStartEx, no-such-program, '', ''",
        "ExecStartEx, /run/generated, '', ''",
        "ExecStartPreEx, DIR/absent, '', there is no program DIR/absent",
        "ExecStartPreEx, DIR/absent, ignore-failure privileged, ''"
    })
    void checksTheFirstCommand(String property, String program, String flags, String expected) throws IOException {
        unit.put(property, command(program, flags));
        assertEquals(expected, problem());
    }

    @ParameterizedTest
    @CsvSource({
        "User, absent, unknown account",
        "Group, absent, unknown account",
        "User, 4711, ''",
        "WorkingDirectory, DIR/absent, its working directory DIR/absent does not exist",
        "WorkingDirectory, !DIR/absent, ''",
        "EnvironmentFiles, DIR/absent (ignore_errors=no), there is no environment file DIR/absent",
        "EnvironmentFiles, DIR/absent (ignore_errors=yes), ''"
    })
    void checksSettingsOnlyIfNoCommandCanProvideThem(String property, String value, String expected)
            throws IOException {
        unit.put(property, value.replace("DIR", directory.toString()));
        assertEquals(expected, problem());
        unit.put("ExecStartPreEx", command("DIR/good", ""));
        assertEquals("", problem());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ExecStartPreEx", "ExecConditionEx", "RootDirectory", "BindPaths", "StateDirectory"})
    void acceptsAMissingProgramThatTheStartMayProvide(String property) throws IOException {
        unit.put("ExecStartEx", command("DIR/absent", ""));
        assertEquals("there is no program DIR/absent", problem());
        unit.put(property, command("DIR/good", ""));
        assertEquals("", problem());
    }

    @Test
    void acceptsEverythingWhileADependencyHasYetToStart() throws IOException {
        unit.putAll(Map.of("ExecStartEx", command("DIR/absent", ""), "User", "absent"));
        areDependenciesActive = false;
        assertEquals("", problem());
    }
}
