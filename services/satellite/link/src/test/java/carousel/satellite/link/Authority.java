package carousel.satellite.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itest.doubles.KeyOnlyConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;

/** Issues certificates by the commands of docs/features/satellites.md. */
final class Authority {
    private static final Path OPENSSL = Path.of("/usr/bin/openssl");

    private final Path directory;
    private final String name;

    Authority(Path directory, String name) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(OPENSSL), "skipped: openssl is not installed");
        this.directory = directory;
        this.name = name;
        make(name, "");
    }

    /** The keys of the holder's configuration. */
    Map<String, String> issue(String holder, String usage, String address) throws IOException, InterruptedException {
        make(
                holder,
                " -CA " + name + ".pem -CAkey " + name
                        + ".key -addext basicConstraints=CA:false -addext extendedKeyUsage=" + usage
                        + " -addext subjectAltName=IP:" + address);
        return Map.of(
                "satellites.certfile", directory + "/" + holder + ".pem",
                "satellites.keyfile", directory + "/" + holder + ".key",
                "satellites.cafile", directory + "/" + name + ".pem");
    }

    /** Reads the files that the keys name, on a node without a cluster key. */
    static LinkSecurity security(Map<String, String> keys, LinkSecurity.Role role)
            throws IOException, GeneralSecurityException {
        return LinkSecurity.of(KeyOnlyConfiguration.of(Path.of("corosync.conf"), keys), role);
    }

    private void make(String holder, String options) throws IOException, InterruptedException {
        String command =
                OPENSSL + " req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -days 1 -subj /CN="
                        + holder + " -keyout " + holder + ".key -out " + holder + ".pem" + options;
        Process openssl = new ProcessBuilder(command.split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, openssl.waitFor(), output);
    }
}
