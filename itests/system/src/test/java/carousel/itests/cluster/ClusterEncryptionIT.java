package carousel.itests.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.Essential;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A managed node loses its encryption only on request, and its commands know when it has none. */
@Essential
@Tag("long")
class ClusterEncryptionIT {
    private static final String NO_CIPHER = "The ring is encrypted, but the new file has no totem.crypto_cipher";

    @TempDir
    Path directory;

    private ManagedCluster cluster;
    private String encrypted;

    @BeforeEach
    void start() throws Exception {
        cluster = new ManagedCluster(directory);
        cluster.init();
        encrypted = Files.readString(cluster.configuration(1)).replaceFirst(" *config_version: .*\n", "");
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.close();
    }

    private String withoutCrypto() {
        return encrypted.replaceAll(" *crypto_.*\n", "");
    }

    private String apply(String text) throws Exception {
        return "apply " + Files.writeString(directory.resolve("new.conf"), text);
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void staysEncryptedUnlessTheFileSaysOtherwise() throws Exception {
        String before = cluster.sharedText(1);
        cluster.assertFails(1, apply(withoutCrypto()) + " --force", NO_CIPHER);
        assertEquals(before, cluster.sharedText(1));

        assertContains(cluster.run(1, apply(encrypted.replace("aes256", "none"))), "The ring becomes unencrypted.");
        assertContains(Doctor.text(cluster.node(1)), "Traffic   unencrypted");
        assertContains(cluster.node(1).shell("doctor --json"), "\"encrypted\": false");
        cluster.run(1, apply(withoutCrypto()));
        cluster.run(1, apply(encrypted));
        assertFalse(Doctor.text(cluster.node(1)).contains("unencrypted"));
        cluster.assertFails(1, "rollback", NO_CIPHER);
    }

    @Test
    void unencryptedRingDoesNotPassAsProtected() throws Exception {
        cluster.node(1).stop();
        Path file = cluster.configuration(1);
        Files.delete(file.resolveSibling("carousel-cluster/state"));
        Files.writeString(file, withoutCrypto());
        cluster.node(1).restart();
        cluster.node(1).awaitMembers(1);
        cluster.assertFails(1, "adopt", "The ring is unencrypted");

        Files.writeString(file, encrypted.replace("aes256", "none"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        cluster.node(1).shell("carousel:reload");
        assertContains(cluster.run(1, "adopt"), "Warning: the ring is unencrypted");
        assertEquals(PosixFilePermissions.fromString("rw-------"), Files.getPosixFilePermissions(file));
        cluster.assertFails(1, "rotate-key", "The ring is unencrypted");
        assertContains(cluster.run(1, "rotate-key --force"), "Warning: the ring is unencrypted");
    }
}
