package carousel.itests.administration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProbeBundle;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import jdk.security.jarsigner.JarSigner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that takes signed bundles only, and tells what it took. */
class SignedDeploymentIT {
    private static final String PASSWORD = "changeit";

    @TempDir
    Path directory;

    @Test
    void deploysOnlySignedBundlesAndLogsRejections() throws Exception {
        Path home = Files.createDirectory(directory.resolve("home"));
        Path keys = home.resolve("etc/signers.p12");
        NodeProcess unsecured = NodeProcess.startUnpacked(Path.of(System.getProperty("minimal.archive")), home);
        Await.until("the node is ready", () -> Files.exists(unsecured.state().resolve("ready")));
        // it throws in its start: the directory of its file is not there
        ProbeBundle.drop(
                home.resolve("deploy/probe.jar"),
                "0.9.0",
                directory.resolve("nowhere").resolve("told"));
        Await.until(
                "the failure is reported",
                () -> unsecured.log().contains("NoSuchFileException")
                        || unsecured.log().contains("nowhere/told"));
        assertTrue(unsecured.shell("carousel:ring").contains("Members"), "the node still runs");
        unsecured.awaitProblem(ProbeBundle.NAME + " has failed to start.*nowhere/told");
        Files.delete(home.resolve("deploy/probe.jar"));
        Await.until("it is removed", () -> unsecured.log().contains("0.9.0 was removed"));
        ProbeBundle.drop(home.resolve("deploy/probe.jar"), ProbeBundle.HANGING, directory.resolve("told"));
        Await.until(
                "the one that hangs is interrupted",
                () -> unsecured.log().contains("bundle " + ProbeBundle.NAME + " 0.0.9 did not start within"));
        Files.delete(home.resolve("deploy/probe.jar"));
        ProbeBundle.drop(home.resolve("deploy/next.jar"), "0.9.1", directory.resolve("next"));
        Await.until("the next one runs", () -> Files.exists(directory.resolve("next")));
        assertFalse(unsecured.problems().contains(ProbeBundle.NAME), "the problem has ended");
        Files.delete(home.resolve("deploy/next.jar"));
        Await.until("it is removed", () -> unsecured.log().contains("0.9.1 was removed"));
        unsecured.process().destroy();
        assertEquals(0, unsecured.awaitExit(), unsecured::log);

        run(
                "keytool",
                "-genkeypair",
                "-keystore",
                keys.toString(),
                "-storepass",
                PASSWORD,
                "-alias",
                "me",
                "-keyalg",
                "EC",
                "-dname",
                "CN=me");
        Files.writeString(
                home.resolve("etc/framework.properties"),
                "carousel.signers=${carousel.etc}/signers.p12\ncarousel.signers.password=" + PASSWORD + "\n");
        NodeProcess node = unsecured.startAnother();
        try {
            Await.until("the node is ready", () -> Files.exists(node.state().resolve("ready")));
            Path markerFile = directory.resolve("told");
            ProbeBundle.drop(home.resolve("deploy/unsigned.jar"), "1.0.0", markerFile);
            Await.until("it is refused", () -> node.log().contains("unsigned.jar is not deployed: it is not signed"));
            node.awaitProblem("unsigned.jar is not deployed: it is not signed");
            Files.delete(home.resolve("deploy/unsigned.jar"));
            assertFalse(node.problems().contains("unsigned.jar"), "the problem has ended");
            ProbeBundle.drop(home.resolve("deploy/unsigned.zip"), "1.0.0", markerFile);
            Path signed = directory.resolve("signed.jar");
            ProbeBundle.drop(signed, "1.0.1", markerFile);
            run("jarsigner", "-keystore", keys.toString(), "-storepass", PASSWORD, signed.toString(), "me");
            assertFalse(Files.exists(markerFile), "the unsigned one did not run");
            Files.move(signed, home.resolve("deploy/signed.jar"));
            Await.until(
                    "the signed one runs",
                    () -> Files.exists(markerFile)
                            && Files.readString(markerFile).equals("1.0.1"));
            Await.until(
                    "it is in the log",
                    () -> node.log().contains("bundle " + ProbeBundle.NAME + " 1.0.1 was deployed from file:"));
            assertFalse(node.log().contains("unsigned.zip"), "a scan has seen it by now, and must ignore it");
            String providers = node.shell("carousel:providers");
            assertTrue(
                    providers.contains("Deployed at run time:") && providers.contains("deploy/signed.jar"), providers);
            String json = node.shell("carousel:providers --json");
            assertTrue(json.contains("\"deployed\"") && json.contains("deploy/signed.jar\""), json);
        } finally {
            node.close();
        }
        Files.writeString(
                home.resolve("etc/framework.properties"), "carousel.signers.of=all\n", StandardOpenOption.APPEND);
        NodeProcess refused = unsecured.startAnother();
        assertEquals(1, refused.awaitExit(), refused::log);
        assertTrue(refused.log().contains(".jar is not installed: it is not signed"), refused.log());
        signAll(home.resolve("bundles"), keys);
        NodeProcess accepted = unsecured.startAnother();
        try {
            Await.until("the node is ready", () -> Files.exists(accepted.state().resolve("ready")));
        } finally {
            accepted.close();
        }
    }

    /** As jarsigner does, which would be one process a bundle. */
    private static void signAll(Path directory, Path keys) throws Exception {
        KeyStore store = KeyStore.getInstance(keys.toFile(), PASSWORD.toCharArray());
        JarSigner signer = new JarSigner.Builder((KeyStore.PrivateKeyEntry)
                        store.getEntry("me", new KeyStore.PasswordProtection(PASSWORD.toCharArray())))
                .build();
        try (Stream<Path> bundles = Files.list(directory)) {
            for (Path bundle :
                    bundles.filter(file -> file.toString().endsWith(".jar")).toList()) {
                Path signed = bundle.resolveSibling(bundle.getFileName() + ".signed");
                try (ZipFile unsigned = new ZipFile(bundle.toFile());
                        OutputStream out = Files.newOutputStream(signed)) {
                    signer.sign(unsigned, out);
                }
                Files.move(signed, bundle, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static void run(String... arguments) throws Exception {
        arguments[0] =
                Path.of(System.getProperty("java.home"), "bin", arguments[0]).toString();
        Process process =
                new ProcessBuilder(arguments).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
