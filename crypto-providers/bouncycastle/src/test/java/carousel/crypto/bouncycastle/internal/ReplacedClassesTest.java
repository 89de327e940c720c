package carousel.crypto.bouncycastle.internal;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Fails when a Bouncy Castle upgrade changes a class that this bundle replaces. {@code CryptoServicesRegistrar} and
 * {@code DisposalDaemon} have replacements of the same name. {@code NativeCode} does the work of {@code NativeLoader}
 * and {@code DefaultNativeServices}.
 */
class ReplacedClassesTest {
    /** A class that the bundle does not embed, so that it is found in the library's own jar. */
    private static final String LIBRARY_CLASS = "/org/bouncycastle/jce/provider/BouncyCastleProvider.class";

    @ParameterizedTest
    @CsvSource({
        "crypto/CryptoServicesRegistrar, 3807797cbebb5157000bd5a41e3adb1b1790a8e9d5ac84eae6de3a30dfa46d75",
        "util/dispose/DisposalDaemon, 62537a87088e5880fd2b0a017fa9415769e31b0a3e84d2249e963e9c552a49fc",
        "crypto/NativeLoader, a1bd774ea22591d633dd53af57ab6c5f8c512ad34242af8723c891e5c7c2d444",
        "crypto/DefaultNativeServices, 2c61879f270989ad078c76cfec1e6c2033d6edc740d21ff97dcdbd5ddb356cfc"
    })
    void originalClassIsUnchanged(String name, String reviewedSha256) throws Exception {
        assertEquals(
                reviewedSha256,
                sha256("org/bouncycastle/" + name),
                "Bouncy Castle has changed " + name + ". Compare its source with the previous version, update the"
                        + " replacements in src/main/java/org if necessary, and then put the new hash into this test.");
    }

    /** Hashes a class of the library together with its nested classes. */
    private static String sha256(String path) throws Exception {
        URL resource = requireNonNull(ReplacedClassesTest.class.getResource(LIBRARY_CLASS));
        URL library = ((JarURLConnection) resource.openConnection()).getJarFileURL();
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        try (JarFile jar = new JarFile(Path.of(library.toURI()).toFile(), false)) {
            List<String> names = jar.stream()
                    .map(JarEntry::getName)
                    .filter(name -> name.equals(path + ".class") || name.startsWith(path + "$"))
                    .sorted()
                    .toList();
            for (String name : names) {
                try (InputStream in = jar.getInputStream(jar.getEntry(name))) {
                    digest.update(in.readAllBytes());
                }
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
