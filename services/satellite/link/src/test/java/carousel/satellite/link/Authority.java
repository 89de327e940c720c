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
        make(name, " -days 30");
    }

    /** The keys of the holder's configuration. */
    Map<String, String> issue(String holder, String usage, String address) throws IOException, InterruptedException {
        make(
                holder,
                " -days 1 -CA " + name + ".pem -CAkey " + name
                        + ".key -addext basicConstraints=CA:false -addext extendedKeyUsage=" + usage
                        + " -addext subjectAltName=" + (address.startsWith("DNS:") ? "" : "IP:") + address);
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

    /** Makes this authority an intermediate one of another, with the same name and key. */
    void submitTo(Authority root) throws IOException, InterruptedException {
        run("openssl req -x509 -days 30 -key %1$s.key -subj /CN=%1$s -out %1$s.pem -CA %2$s.pem -CAkey %2$s.key"
                .formatted(name, root.name));
    }

    /** Issues a holder's or this authority's certificate again, with dates that are relative to the present. */
    void reissue(String holder, int startDays, int endDays) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("ca.cnf"), """
                [ca]
                default_ca = own
                [own]
                database = index
                serial = serial
                new_certs_dir = .
                policy = any
                default_md = sha256
                copy_extensions = copy
                [any]
                commonName = supplied
                """);
        run("""
                : > index
                day() { date -u -d "$1 days" +%%Y%%m%%d%%H%%M%%SZ; }
                openssl x509 -x509toreq -copy_extensions copy -ext basicConstraints,extendedKeyUsage,subjectAltName \\
                    -in %1$s.pem -key %1$s.key -out request
                openssl ca -batch -notext -config ca.cnf -rand_serial -in request -cert %2$s.pem -keyfile %2$s.key \\
                    -startdate "$(day %3$d)" -enddate "$(day %4$d)" -out issued %5$s
                mv issued %1$s.pem
                """.formatted(holder, name, startDays, endDays, holder.equals(name) ? "-selfsign" : ""));
    }

    private void make(String holder, String options) throws IOException, InterruptedException {
        run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -subj /CN=" + holder
                + " -keyout " + holder + ".key -out " + holder + ".pem" + options);
    }

    /** Runs shell commands in the directory of the files. */
    void run(String commands) throws IOException, InterruptedException {
        Process openssl = new ProcessBuilder("sh", "-ec", commands)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, openssl.waitFor(), output);
    }
}
