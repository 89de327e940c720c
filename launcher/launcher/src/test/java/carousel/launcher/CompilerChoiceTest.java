package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompilerChoiceTest {
    @TempDir
    Path home;

    private CompilerChoice choice;

    @BeforeEach
    void install() throws IOException, NodeArguments.UsageException {
        write("bundles/LIST", "carousel.engine-0.4.0.jar\nnetty-common-4.2.21.Final.jar\n");
        write("deploy/README", "");
        Path file = write("corosync.conf", "totem {\n  # knet_transport: tls\n  cluster_name: turtls\n}\n");
        choice = new CompilerChoice(NodeSettings.of(home, NodeArguments.parse("-c", file.toString())));
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        return Files.writeString(home.resolve(name), text);
    }

    @Test
    void plainNodeNeedsNoOptimisingCompiler() throws IOException {
        assertNull(choice.reasonToOptimise());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "ISO-8859-1"})
    void findsTlsLinksInAnyEncoding(String encoding) throws IOException {
        String text = "totem {\r\n  # gr\u00fcn\r\n\tknet_transport:tls \r\n}\r\n";
        Files.writeString(home.resolve("corosync.conf"), text, Charset.forName(encoding));
        assertEquals("corosync.conf uses tls", choice.reasonToOptimise());
    }

    @ParameterizedTest
    @ValueSource(strings = {"deploy/shop.jar", "etc/shop.jar", "state/administration/0123.jar"})
    void findsDeployedBundles(String name) throws IOException {
        Path jar = write(name, "");
        assertEquals("the bundle " + jar + " is deployed", choice.reasonToOptimise());
    }

    @ParameterizedTest
    @ValueSource(strings = {"com.example.shop-1.0.jar", "carousel.satellite-0.4.0.jar"})
    void findsDemandingBundlesOfTheDistribution(String name) throws IOException {
        write("bundles/LIST", name + "\n");
        assertEquals("the distribution has the bundle " + name, choice.reasonToOptimise());
    }

    @Test
    void doesNotGuessWithoutTheConfiguration() throws IOException {
        Files.delete(home.resolve("corosync.conf"));
        assertThrows(IOException.class, choice::reasonToOptimise);
    }

    @Test
    void cryptoProvidersNeedAUsableLibcrypto() throws IOException {
        assertTrue(choice.hasFastCrypto(List.of()), "a distribution that cannot encrypt");
        write("bundles/LIST", "carousel.crypto.jce-0.4.0.jar\n");
        assertFalse(choice.hasFastCrypto(List.of()));
        write("bundles/LIST", "carousel.crypto.jce-0.4.0.jar\ncarousel.crypto.libcrypto-0.4.0.jar\n");
        assertFalse(choice.hasFastCrypto(List.of(home)));
    }
}
