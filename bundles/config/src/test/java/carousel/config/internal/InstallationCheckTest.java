package carousel.config.internal;

import static carousel.config.internal.Verdicts.HOST;
import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.api.config.SettingsValidator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code carousel check} with the bundles and settings files of an installation. */
class InstallationCheckTest {
    private static final String PLAIN = totem() + NODES;
    private static final String SERVICES = "META-INF/services/";

    @TempDir
    Path home;

    private String errors = "";

    /** Reports what it was given. */
    public static final class Echo implements SettingsValidator, SectionValidator {
        @Override
        public String pid() {
            return "carousel.echo";
        }

        @Override
        public List<String> validate(Map<String, ?> properties, Path etc) {
            return List.of("echo " + properties);
        }

        @Override
        public List<String> validate(ClusterConfiguration configuration) {
            return List.of("echo node " + configuration.local().nodeId());
        }
    }

    /** Fails as a validator with a bug does. */
    public static final class Broken implements SectionValidator {
        @Override
        public List<String> validate(ClusterConfiguration configuration) {
            throw new IllegalStateException("bug");
        }
    }

    /** Finds an error in one misspelt key, and never finds a program. */
    public static final class Strict implements SectionValidator {
        @Override
        public List<String> validate(ClusterConfiguration configuration) {
            return List.of();
        }

        @Override
        public List<String> errors(ClusterConfiguration configuration) {
            return configuration.keys().containsKey("sam.application.0.usr") ? List.of("usr is misspelt") : List.of();
        }

        @Override
        public Map<String, String> rejectedByHost(ClusterConfiguration configuration) {
            return Map.of("application web", "there is no program /srv/web");
        }
    }

    @BeforeEach
    void install() throws IOException {
        bundle("bundles/udp", "osgi.service;objectClass:List<String>=\"a,b\",carousel.transport;name=udp", Map.of());
    }

    private Path write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private void bundle(String name, String capabilities, Map<String, String> entries) throws IOException {
        bundle(name, capabilities, entries, Map.of());
    }

    private void bundle(String name, String capabilities, Map<String, String> entries, Map<String, String> further)
            throws IOException {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        further.forEach(headers::putValue);
        headers.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        headers.putValue("Bundle-SymbolicName", Path.of(name).getFileName() + ";singleton:=true");
        headers.putValue("Provide-Capability", capabilities);
        headers.putValue("Service-Component", "OSGI-INF/*.xml");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(write(name + ".jar", "")), manifest)) {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                jar.putNextEntry(new JarEntry(entry.getKey()));
                jar.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private int check(String configuration, String... options) throws IOException {
        ReaderFixture fixture = new ReaderFixture(home);
        Files.write(fixture.authkey(), ReaderFixture.key(256));
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add(
                write("corosync.conf", configuration.replace(HOST, "here")).toString());
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        int status = new CheckCommand(
                        fixture.reader(),
                        home,
                        new PrintStream(OutputStream.nullOutputStream()),
                        new PrintStream(printed, true, StandardCharsets.UTF_8))
                .run(arguments.toArray(String[]::new));
        errors = printed.toString(StandardCharsets.UTF_8).replace(home + "/", "");
        return status;
    }

    private void assertPrinted(String text) {
        assertTrue(errors.contains(text), errors);
    }

    private void assertClean(String configuration) throws IOException {
        assertEquals(0, check(configuration, "--strict"), () -> errors);
    }

    @Test
    void rejectsTransportWhoseBundleNeedsAnotherRelease() throws IOException {
        String configuration = totem("interface {", "linknumber: 0", "knet_transport: tcp", "}") + NODES;
        String exports = "carousel.loop;uses:=\"a,b\";version=\"0.9.0\",carousel.api.transport;version=\"1.4.0\"";
        bundle("bundles/api", "", Map.of(), Map.of("Export-Package", exports));
        String imports = "carousel.api.transport;version=\"[1.2,2)\",carousel.api.gone;resolution:=optional,io.netty";
        bundle("deploy/tcp", "carousel.transport;name=tcp", Map.of(), Map.of("Import-Package", imports));
        assertEquals(0, check(configuration), errors);

        imports += ",carousel.loop;version=\"[1.2,2)\"";
        bundle("deploy/tcp", "carousel.transport;name=tcp", Map.of(), Map.of("Import-Package", imports));
        assertEquals(8, check(configuration), errors);
        assertTrue(
                errors.contains(
                        "tcp.jar will not start, because this release lacks its version of the package carousel.loop"),
                errors);
    }

    @Test
    void findsTransportsInTheDistributionAndInDeploy() throws IOException {
        String file = totem("interface {", "knet_transport: quick", "}") + NODES;
        write("deploy/broken.jar", "x");
        bundle("deploy/other", "carousel.crypto;name=quick", Map.of());
        assertEquals(8, check(file));
        bundle("deploy/two", "carousel.transport;x=1;name:String=\"tcp\", carousel.transport;name=quick", Map.of());
        assertClean(file);
        assertEquals(0, check(totem("interface {", "knet_transport: sctp", "}") + NODES));
        assertPrinted("warning: link 0 stays down: no bundle of this node offers its knet_transport 'sctp'");
    }

    @Test
    void missingModelIsAnErrorUntilItsBundleIsDeployed() throws IOException {
        String file = totem("secauth: on", "knet_compression_model: zstd") + NODES;
        assertEquals(8, check(file));
        assertPrinted("no bundle of this node offers a crypto model");
        assertPrinted("totem.knet_compression_model is 'zstd', which no bundle");
        assertFalse(errors.contains("--transport"), errors);
        bundle("deploy/models", "carousel.crypto;model=nss,carousel.compression;model=zstd", Map.of());
        assertClean(file);
    }

    @Test
    void ignoresJarsThatAnUpdateLeftBehind() throws IOException {
        bundle("bundles/zstd", "carousel.compression;model=zstd", Map.of());
        write("bundles/LIST", "udp.jar\n");
        assertEquals(8, check(totem("knet_compression_model: zstd") + NODES));
    }

    @Test
    void satelliteNeedsNoModels() throws IOException {
        bundle("bundles/carousel.satellite", "", Map.of());
        assertClean(totem("secauth: on", "knet_compression_model: zstd") + NODES);
    }

    @Test
    void udpuNeedsItsBundle() throws IOException {
        String file = totem("transport: udpu") + NODES;
        assertEquals(8, check(file));
        assertPrinted("totem.transport is udpu, which no bundle of this node offers");
        bundle(
                "bundles/direct",
                "osgi.service;objectClass:List<String>=\"a,carousel.api.internal.knet.DirectLinksFactory\"",
                Map.of());
        assertEquals(0, check(file));
    }

    @Test
    void namesASectionWhoseBundleIsMissing() throws IOException {
        String file = PLAIN + "maglev {\nmtu: 1400\n}\n";
        assertEquals(0, check(file));
        assertPrinted("the section maglev has no effect: this node lacks the bundle carousel.service.maglev");
        bundle("deploy/carousel.service.maglev", "", Map.of());
        assertClean(file);
    }

    @Test
    void runsTheValidatorsOfTheDistributionButNotOfDeployedBundles() throws IOException {
        Map<String, String> entries = Map.of(
                SERVICES + SectionValidator.class.getName(), Broken.class.getName() + "\n" + Echo.class.getName());
        bundle("deploy/echo", "", entries);
        assertClean(PLAIN);
        bundle("bundles/echo", "", entries);
        assertEquals(0, check(PLAIN, "-t"));
        assertPrinted("the check is incomplete, because " + Broken.class.getName());
        assertPrinted("warning: echo node 1\n");
    }

    @Test
    void failsForAMistakeInASectionAndForAValidatorThatThrows() throws IOException {
        for (Class<?> validator : List.of(Echo.class, Broken.class)) {
            bundle("bundles/validator", "", Map.of(SERVICES + SectionValidator.class.getName(), validator.getName()));
            assertEquals(8, check(PLAIN), validator::getName);
            assertFalse(errors.contains("warning"), errors);
        }
    }

    @Test
    void failsForAValidatorsErrorButNotForWhatThisHostLacks() throws IOException {
        bundle("bundles/strict", "", Map.of(SERVICES + SectionValidator.class.getName(), Strict.class.getName()));
        assertEquals(0, check(PLAIN));
        assertPrinted("warning: this host rejects application web: there is no program /srv/web\n");
        assertEquals(8, check(PLAIN + "sam {\napplication {\nusr: nobody\n}\n}\n"));
        assertPrinted("usr is misspelt");
    }

    @Test
    void validatesSettingsWithTheirReferencesEvenIfCorosyncConfIsRejected() throws IOException {
        bundle("bundles/echo", "", Map.of(SERVICES + SettingsValidator.class.getName(), Echo.class.getName()));
        write("own/jvm.options", "# -Dsite=old\n-Xmx1g -Dsite=north\n");
        write("own/framework.properties", "keys = ${carousel.etc}/keys\n");
        write("own/carousel.echo.cfg", "a = \"${keys}/${site}\"\nb = ${none}\n");
        assertEquals(8, check("totem {\n", "--etc", home.resolve("own").toString()));
        assertPrinted("warning: own/carousel.echo.cfg:2: the value of b has a ${...} that is undefined");
        assertPrinted("warning: own/carousel.echo.cfg: echo {a=own/keys/north, b=${none}}");
    }

    @Test
    void namesSettingsFilesThatNoBundleReads() throws IOException {
        bundle("bundles/org.example.web.server", "", Map.of());
        bundle(
                "deploy/shop",
                "",
                Map.of(
                        "OSGI-INF/a.xml",
                        "<scr:component name=\"a\" configuration-pid=\"carousel.shop pool\"/>",
                        "OSGI-INF/b.xml",
                        "<component name=\"b\"/> <component name=\"c\" configuration-policy=\"ignore\"/>"));
        for (String name : List.of("carousel.shop.cfg", "pool-one.cfg", "b.cfg", "org.example.web.cfg", "c.cfg.bak")) {
            write("etc/" + name, "a = 1\n");
        }
        assertClean(PLAIN);
        for (String name : List.of("etc/carousel.shpo.cfg", "etc/carousel.shop.conf", "deploy/c.cfg")) {
            write(name, "a = 1\n");
            assertEquals(0, check(PLAIN));
            assertPrinted("warning: " + name + " has no effect");
        }
    }
}
