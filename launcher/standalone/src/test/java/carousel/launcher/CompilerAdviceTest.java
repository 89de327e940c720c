package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.text.command.CommandFailure;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Also tests the script with which carousel-node chooses the compilers. */
class CompilerAdviceTest {
    private static final String SCRIPT = "bin/compiler-need.sh";

    private Path home;
    private CompilerAdvice advice;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException, CommandFailure {
        home = directory.resolve("my node");
        write(SCRIPT, Files.readString(Path.of("../distributions/common", SCRIPT)));
        write("bundles/LIST", "carousel.engine-0.4.0.jar\nnetty-common-4.2.21.Final.jar\n");
        Path file = write("corosync.conf", "");
        advice = new CompilerAdvice(NodeSettings.of(home, NodeArguments.parse("-c", file.toString())));
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        return Files.writeString(home.resolve(name), text);
    }

    @Test
    void singletonWithAFloatingAddressNeedsNoOptimisingCompiler() throws IOException {
        write("corosync.conf", """
                totem {
                    # knet_transport: tls
                    cluster_name: satellites
                }
                sam {
                    application {
                        name: pool
                        command: /usr/bin/server --tls --compress lzma
                        singleton: yes
                        env {
                            pool: 8
                            satellites.max: 3
                        }
                    }
                }
                maglev {
                    floating.pool.addr: 192.0.2.10
                    floating.pool.application: pool
                }
                """);
        assertEquals(Optional.empty(), advice.reasonToOptimise());
    }

    @ParameterizedTest
    @CsvSource({
        "satellites {|}, satellites",
        "satellites.port: 5410, satellites",
        "maglev {|pool.web.backends: 192.0.2.1|}, load balancing",
        "maglev {|pool {|}|}, load balancing",
        "maglev.pool.web.backends: 192.0.2.1, load balancing",
        "totem.interface.knet_transport: tls, tls",
        "totem.knet_compression_model: lzo2, lzo2",
        "totem.knet_compression_model: bzip2, bzip2",
        "totem {|knet_compression_model : LZMA|}, LZMA"
    })
    void findsFeaturesThatProcessPacketsInJava(String lines, String feature) throws IOException {
        write("corosync.conf", lines.replace("|", "\n\t") + "\n");
        assertEquals(Optional.of("corosync.conf uses " + feature), advice.reasonToOptimise());

        Matcher words = Pattern.compile("grep -q -i -E '(.*?)'")
                .matcher(Files.readString(Path.of("../distributions/common/bin/carousel-node")));
        assertTrue(words.find());
        assertTrue(
                Pattern.compile("(?i)" + words.group(1)).matcher(lines).find(), "carousel-node would skip the parser");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "ISO-8859-1"})
    void findsTlsLinksAmongAnyBytes(String encoding) throws IOException {
        String text = "totem {\r\n  # gr\u00fcn\r\n\tknet_transport:tls \r\n}\r\n";
        Files.writeString(home.resolve("corosync.conf"), text, Charset.forName(encoding));
        assertEquals(Optional.of("corosync.conf uses tls"), advice.reasonToOptimise());
    }

    @ParameterizedTest
    @ValueSource(strings = {"deploy/shop.jar", "etc/shop.jar", "state/administration/0123.jar"})
    void findsDeployedBundles(String name) throws IOException {
        Path jar = write(name, "");
        assertEquals(Optional.of("the bundle " + jar + " is deployed"), advice.reasonToOptimise());
        Files.delete(jar);
        Files.setLastModifiedTime(jar.getParent(), FileTime.fromMillis(1000));
        assertEquals(Optional.empty(), advice.reasonToOptimise());
    }

    @ParameterizedTest
    @CsvSource({
        "com.example.shop-1.0.jar, the distribution has the bundle com.example.shop-1.0.jar",
        "carousel.satellite-0.4.0.jar, the distribution has the bundle carousel.satellite-0.4.0.jar",
        "carousel.crypto.jce-0.4.0.jar, only crypto providers in Java are available"
    })
    void findsDemandingBundlesOfTheDistribution(String name, String reason) throws IOException {
        write("bundles/LIST", name + "\n");
        write("corosync.conf", "\n");
        assertEquals(Optional.of(reason), advice.reasonToOptimise());
    }

    @Test
    void runsTheScriptOnlyAfterAChange() throws IOException {
        write(SCRIPT, "echo first");
        assertEquals(Optional.empty(), advice.reasonToOptimise());
        write("corosync.conf", "\n");
        assertEquals(Optional.of("first"), advice.reasonToOptimise());
        write(SCRIPT, "echo second");
        assertEquals(Optional.of("first"), advice.reasonToOptimise());
    }
}
