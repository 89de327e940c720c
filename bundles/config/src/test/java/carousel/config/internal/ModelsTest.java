package carousel.config.internal;

import static carousel.config.internal.Verdicts.HOST;
import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.compression.CompressionProvider;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.crypto.CryptoProvider;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRevision;

/** A node rejects a crypto or compression model that none of its bundles offers. */
class ModelsTest {
    private static final String ZSTD = "knet_compression_model: zstd";

    @TempDir
    Path directory;

    private ReaderFixture fixture;
    private CorosyncConfigurationReader reader;

    @BeforeEach
    void setUp() throws IOException {
        fixture = new ReaderFixture(directory);
        reader = fixture.reader();
        reader.requireModels();
        Files.write(fixture.authkey(), ReaderFixture.key(256));
    }

    /** Returns the same answer from every method; the reader calls only one. */
    private static <T> T provider(Class<T> type, Object answer) {
        return fake(type, arguments -> answer);
    }

    private static <T> T fake(Class<T> type, Function<Object[], Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answers.apply(arguments)));
    }

    private void installZstd(boolean isMarkedAsStarted) {
        BundleCapability zstd = provider(BundleCapability.class, Map.of("model", "zstd"));
        BundleRevision revision = fake(
                BundleRevision.class,
                arguments -> arguments[0].equals(CompressionProvider.NAMESPACE) ? List.of(zstd) : List.of());
        BundleStartLevel level = provider(BundleStartLevel.class, isMarkedAsStarted);
        Bundle bundle = fake(
                Bundle.class,
                arguments -> arguments == null ? "zstd" : arguments[0].equals(BundleRevision.class) ? revision : level);
        reader.activate(fake(BundleContext.class, arguments -> arguments == null ? new Bundle[] {bundle} : ""));
    }

    private Path write(String... totemLines) throws IOException {
        return Files.writeString(fixture.file(), (totem(totemLines) + NODES).replace(HOST, "here"));
    }

    private static void assertAwaitsProvider(String expected, Executable reading) {
        ConfigurationException rejection = assertThrows(ConfigurationException.class, reading);
        assertTrue(rejection.isAwaitingProvider());
        assertEquals(8, rejection.exitStatus());
        assertTrue(rejection.problems().get(0).text().contains(expected), rejection::toString);
    }

    @Test
    void startReloadAndKeyChangeRejectAMissingCompressionModel() throws Exception {
        reader.bindCompression(provider(CompressionProvider.class, "zlib"));
        ClusterConfiguration running = reader.read(write(), null);
        Path file = write(ZSTD);
        String expected = "'zstd', which no bundle of this node offers; deploy its provider, or use one of zlib";
        assertAwaitsProvider(expected, () -> reader.read(file, null));
        assertAwaitsProvider(expected, () -> reader.reread(running, null));
        assertAwaitsProvider(
                expected, () -> reader.change(running, null, "totem.knet_compression_model", CmapValue.of("zstd")));
    }

    @Test
    void allowsReloadWhileProviderInUseIsMissing() throws Exception {
        CompressionProvider zstd = provider(CompressionProvider.class, "zstd");
        reader.bindCompression(zstd);
        ClusterConfiguration running = reader.read(write(ZSTD), null);
        reader.unbindCompression(zstd);
        Path file = write(ZSTD, "token: 4000");
        assertFalse(reader.reread(running, null).isEmpty());
        assertAwaitsProvider("zstd", () -> reader.read(file, null));
    }

    @Test
    void startAcceptsAModelWhoseBundleIsAboutToStart() throws Exception {
        Path file = write(ZSTD);
        installZstd(false);
        assertAwaitsProvider("zstd", () -> reader.read(file, null));
        installZstd(true);
        assertEquals("zstd", reader.read(file, null).keys().get("totem.knet_compression_model"));
    }

    @Test
    void anyCryptoProviderServesEveryModel() throws Exception {
        Path file = write("secauth: on", "crypto_model: gcrypt");
        assertAwaitsProvider("no bundle of this node offers a crypto model", () -> reader.read(file, null));
        reader.bindCrypto(provider(CryptoProvider.class, "openssl"));
        assertEquals("gcrypt", reader.read(file, null).keys().get("totem.crypto_model"));
    }

    @Test
    void nodeWithoutTheLinkManagerNeedsNoModels() throws Exception {
        assertEquals(
                2,
                fixture.reader().read(write("secauth: on", ZSTD), null).nodes().size());
    }
}
