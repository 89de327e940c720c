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
        "crypto/CryptoServicesRegistrar, 788f09b71a71e1c118bc7e94d56561a3deb24ff03580ff8cd307fdafb5403678",
        "util/dispose/DisposalDaemon, ec8b69f36177927ceb1b6f459c75052f55e76159254e2df408a53bcfaafb87d4",
        "crypto/NativeLoader, d8e170ea0a259214924e9b2d9dcb42c8be46d7db09901319e9726e618b705b34",
        "crypto/DefaultNativeServices, 532bef6d2dd143448f97e9187dd9a041ba49a4266075addd4626f5a05d82c9f4"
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
