package carousel.service.sam.internal.requirement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    private final List<Map<String, String>> chain = new ArrayList<>(List.of(unit));
    private List<String> mounts = List.of();

    @BeforeEach
    void install() throws IOException {
        write("good", "#!/bin/sh\n", "rwxr-xr-x");
        write("data", "", "rw-r--r--");
        write("private", "#!/bin/sh\n", "rwxr--r--");
        write("foreign", "#!/bin/absent\n", "rwxr-xr-x");
        Files.setPosixFilePermissions(
                Files.createDirectory(directory.resolve("closed")), PosixFilePermissions.fromString("rwx------"));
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

    private UnitRequirements.User user(String user, String group) throws IOException {
        if (user.equals("absent") || group.equals("absent")) {
            throw new IOException("unknown account");
        }
        return new UnitRequirements.User(user.equals("shop") ? 47_110 : 0, directory + "/home");
    }

    private String problem() {
        return new UnitRequirements(mounts, this::user)
                .problem(chain)
                .orElse("")
                .replaceFirst("its unit shop.*service would fail: ", "")
                .replace(directory.toString(), "DIR");
    }

    @ParameterizedTest
    @CsvSource({
        "ExecStartEx, DIR/good, '', ''",
        "ExecStartEx, DIR/my shop, '', there is no program DIR/my shop",
        "ExecStartEx, DIR/absent, ignore-failure, there is no program DIR/absent",
        "ExecStartEx, DIR/data, '', the file DIR/data is not executable",
        "ExecStartEx, DIR/foreign, '', there is no interpreter /bin/absent for DIR/foreign",
        "ExecStartEx, DIR/private, '', the user shop may not execute DIR/private",
        "ExecStartEx, DIR/private, privileged, ''",
        "ExecStartEx, sh, '', ''",
        "ExecStartEx, no-such-program, '', there is no program no-such-program",
        "ExecStartEx, /run/generated, '', ''",
        "ExecStartPreEx, DIR/absent, '', there is no program DIR/absent",
        "ExecStartPreEx, DIR/absent, ignore-failure privileged, ''",
        "ExecStartPreEx, DIR/private, '', ''"
    })
    void checksEachCommand(String property, String program, String flags, String expected) {
        unit.put(property, command("DIR/good", "") + "\n" + command(program, flags));
        assertEquals(expected, problem());
    }

    @ParameterizedTest
    @CsvSource({
        "User, absent, unknown account",
        "Group, absent, unknown account",
        "SupplementaryGroups, 12 absent, unknown account",
        "WorkingDirectory, DIR/absent, its working directory DIR/absent does not exist",
        "WorkingDirectory, DIR/closed, the user shop may not enter DIR/closed",
        "WorkingDirectory, !DIR/absent, ''",
        "WorkingDirectory, ~, its working directory DIR/home does not exist",
        "EnvironmentFiles, DIR/absent (ignore_errors=no), there is no environment file DIR/absent",
        "EnvironmentFiles, DIR/absent (ignore_errors=yes), ''",
        "EnvironmentFiles, DIR/data (ignore_errors=no), ''"
    })
    void checksTheAccountsAndFiles(String property, String value, String expected) {
        unit.put(property, value.replace("DIR", directory.toString()));
        assertEquals(expected, problem());
    }

    @Test
    void acceptsWhatSystemdCreates() {
        unit.putAll(Map.of("User", "absent", "DynamicUser", "yes", "WorkingDirectory", "/var/lib/no-such-shop"));
        assertEquals("its working directory /var/lib/no-such-shop does not exist", problem());
        unit.put("StateDirectory", "other no-such-shop/data");
        assertEquals("", problem());
        unit.putAll(Map.of("ExecStartEx", command("DIR/absent", ""), "RootDirectory", "/srv/root"));
        assertEquals("", problem());
    }

    @ParameterizedTest
    @CsvSource({
        "AssertPathExists=DIR/%I/shop.conf, '', 'it requires DIR/15/main/shop.conf, which does not exist'",
        "ConditionFileNotEmpty = DIR/%i, AssertPathExists=, 'it requires DIR/15-main, which does not exist'",
        "ConditionPathExists=DIR/absent, ConditionHost=, ''",
        "ConditionPathExists=DIR/data, ConditionPathExists=/run/permit, ''",
        "ConditionPathExists=!DIR/absent, ConditionPathExists=|DIR/absent, ''",
        "ConditionPathExists=DIR/%H, #AssertPathExists=DIR/absent, ''"
    })
    void checksThePathsOfConditions(String inUnit, String inDropIn, String expected) throws IOException {
        write("unit", "[Unit]\r\n" + inUnit.replace("DIR", directory.toString()) + " \r\n", "rw-r--r--");
        write("drop-in", "[Unit]\n" + inDropIn.replace("DIR", directory.toString()), "rw-r--r--");
        unit.putAll(Map.of(
                "Id",
                "shop@15-main.service",
                "FragmentPath",
                directory + "/unit",
                "DropInPaths",
                directory + "/drop-in"));
        assertEquals(expected, problem());
    }

    @Test
    void requiredServiceMayWriteTheEnvironmentButNotTheProgram() {
        unit.putAll(Map.of("EnvironmentFiles", "/etc/no-such.env (ignore_errors=no)", "Requires", "sysinit.target"));
        assertEquals("there is no environment file /etc/no-such.env", problem());
        unit.put("Requires", "sysinit.target secrets.service");
        assertEquals("", problem());
        unit.put("ExecStartEx", command("DIR/absent", ""));
        assertEquals("there is no program DIR/absent", problem());
    }

    @Test
    void acceptsPathsOnTheSharedDiskAndLinksToIt() throws IOException {
        Files.createSymbolicLink(directory.resolve("current"), Path.of("next"));
        Files.createSymbolicLink(directory.resolve("next"), Path.of("/no-such/disk/app"));
        unit.putAll(Map.of("ExecStartEx", command("DIR/current/shop", ""), "WorkingDirectory", "/no-such/disk"));
        mounts = List.of("no\\x2dsuch-disk.mount");
        assertEquals("", problem());
        mounts = List.of("no\\x2dsuch-dis.mount");
        unit.remove("WorkingDirectory");
        assertEquals("there is no program DIR/current/shop", problem());
    }

    @Test
    void scriptBeforeTheServiceMayProvideAnythingButAPackagesFiles() {
        chain.add(0, Map.of("Id", "unlock.service", "Type", "oneshot"));
        unit.put("ExecStartEx", command("DIR/absent", ""));
        assertEquals("", problem());
        chain.add(1, Map.of("Id", "srv.mount"));
        assertEquals("there is no program DIR/absent", problem());
        chain.remove(1);
        unit.put("ExecStartEx", command("/usr/bin/no-such-program", ""));
        assertEquals("there is no program /usr/bin/no-such-program", problem());
    }
}
