package carousel.itest.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import carousel.embedded.Carousel;
import java.util.function.IntFunction;
import java.time.Duration;
import carousel.embedded.ClusterNode;
import carousel.spring.CarouselAutoConfiguration;
import carousel.spring.CarouselProperties;
import carousel.spring.NodeBuilderCustomizer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

class ConfigurationTest {
    private static final String ADDRESS = "127.62." + ProcessHandle.current().pid() % 250 + ".9";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CarouselAutoConfiguration.class))
            .withPropertyValues(
                    "carousel.cluster-name=orders", "carousel.in-memory=true", "carousel.members=" + ADDRESS);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            carousel.cluster-name=              | Set carousel.cluster-name or spring.application.name
            carousel.members=                   | Set exactly one of carousel.members
            carousel.discovery.service=orders   | Set exactly one of carousel.members
            carousel.port=70000                 | carousel.port is invalid. The port is 70000
            carousel.failure-timeout=1ms        | carousel.failure-timeout is invalid
            carousel.operation-timeout=0s       | carousel.operation-timeout is invalid
            carousel.revocation-timeout=-1s     | carousel.revocation-timeout is invalid
            carousel.voters=0                   | carousel.voters is invalid
            carousel.data-directory=${UNSET}/a  | refers to a variable that is not set
            carousel.data-directory=data        | Remove .inMemory() from the builder, or carousel.in-memory=true
            carousel.in-memory=false            | carousel.data-directory=/var/lib/NAME in Spring Boot
            carousel.members=192.0.2.1          | carousel.shared-secret-file=/etc/NAME/authkey in Spring Boot
            carousel.data-dir=hunter22          | Carousel has no property carousel.data-dir.
            carousel.sharedSecrets=hunter22     | Carousel has no property carousel.sharedsecrets.
            carousel.discovery.size=3           | Carousel has no property carousel.discovery.size.
            carousel.port.udp=5405              | Carousel has no property carousel.port.udp.
            carousel.transport=tls              | The transport TLS needs a key
            carousel.shared-secret=             | carousel.shared-secret is invalid. The key has 0 bytes
            carousel.shared-secret=hunter22     | carousel.shared-secret is invalid. The key has 6 bytes
            carousel.shared-secret=hunter22!    | carousel.shared-secret is not in Base64
            carousel.shared-secret-file=missing | carousel.shared-secret-file is invalid
            carousel.settings.totem.key=hunter22 | Use carousel.shared-secret instead
            """)
    void errorNamesPropertyButNoSecret(String property, String message) {
        runner.withPropertyValues(property).run(context -> {
            assertThat(context).hasFailed();
            StringWriter trace = new StringWriter();
            context.getStartupFailure().printStackTrace(new PrintWriter(trace));
            assertThat(trace.toString()).contains(message).doesNotContain("hunter22");
        });
    }

    @Test
    void acceptsEverySpellingOfAKnownProperty() {
        runner.withPropertyValues(
                        "carousel.failureTimeout=9s",
                        "carousel.operation_timeout=9s",
                        "carousel.voters[0]=1",
                        "carousel.enabled=true",
                        "carousel.data-directory=",
                        "carousel.settings[totem.window_size]=100",
                        "carousel-shop.anything=1")
                .run(context -> assertThat(context).hasSingleBean(ClusterNode.class));
    }

    @Test
    void discoveryTakesOrdinalFromPodName() {
        runner.withPropertyValues(
                        "carousel.members=",
                        "carousel.discovery.service=orders",
                        "carousel.discovery.initial-size=3",
                        "carousel.unencrypted=true",
                        "carousel.local-address=laptop")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("\"laptop\" has no ordinal"));
    }

    @Test
    void continuesAfterAMajorityHasRestartedWithoutData() {
        String[] members = {ADDRESS, ADDRESS + "1", ADDRESS + "2"};
        IntFunction<ClusterNode> others = index -> Carousel.cluster("orders")
                .members(members)
                .localAddress(members[index])
                .inMemory()
                .awaitMajority(false)
                .start();
        runner.withPropertyValues(
                        "carousel.members=" + String.join(",", members),
                        "carousel.local-address=" + ADDRESS,
                        "carousel.await-majority=false",
                        "carousel.auto-continue-after-loss=true")
                .run(context -> {
                    ClusterNode node = context.getBean(ClusterNode.class);
                    for (long run = 1; run <= 2; run++) {
                        try (ClusterNode second = others.apply(1);
                                ClusterNode third = others.apply(2)) {
                            for (ClusterNode member : List.of(second, third, node)) {
                                member.awaitAvailable(Duration.ofMinutes(2));
                            }
                            assertThat(node.counter("runs").incrementAndGet()).isEqualTo(run);
                        }
                    }
                });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warnsOfASmallHeapAndOfContinuingWithoutData(CapturedOutput log, @TempDir Path data) {
        List<String> warnings = List.of("is too small for maxStateBytes", "autoContinueAfterLoss is set");
        ApplicationContextRunner continuing = runner.withPropertyValues("carousel.auto-continue-after-loss=true");
        continuing
                .withPropertyValues(
                        "carousel.max-state-size=1MB", "carousel.in-memory=false", "carousel.data-directory=" + data)
                .run(context -> assertThat(context).hasSingleBean(ClusterNode.class));
        assertThat(log.getAll()).doesNotContain(warnings);
        continuing
                .withPropertyValues("carousel.max-state-size=" + Runtime.getRuntime().maxMemory() / 3)
                .run(context -> assertThat(context).hasSingleBean(ClusterNode.class));
        assertThat(log.getAll()).contains(warnings);
    }

    @Test
    void startsNothingWhenDisabled() {
        runner.withPropertyValues("carousel.enabled=false")
                .run(context ->
                        assertThat(context).doesNotHaveBean(ClusterNode.class).doesNotHaveBean(LockProvider.class));
    }

    @Test
    void applicationOverridesDefaults() {
        LockProvider own = configuration -> Optional.empty();
        runner.withPropertyValues("carousel.members=", "management.health.defaults.enabled=false")
                .withBean(NodeBuilderCustomizer.class, () -> builder -> builder.member(5, ADDRESS))
                .withBean(LockProvider.class, () -> own)
                .run(context -> {
                    assertThat(context.getBean(ClusterNode.class).id()).isEqualTo(5);
                    assertThat(context.getBean(LockProvider.class)).isSameAs(own);
                    assertThat(context).doesNotHaveBean("carouselHealthIndicator");
                    checkEndpointOnlyReads(new EndpointClient(context));
                });
    }

    private static void checkEndpointOnlyReads(EndpointClient endpoint) {
        assertThat(endpoint.get("locks")).isEqualTo("200 {locks=[]}");
        assertThat(endpoint.get("recover")).startsWith("404");
        Map<String, Object> fields = Map.of("name", "a", "fencingToken", "1", "nodeId", "5", "file", "a");
        for (String change :
                List.of("release", "add-member", "remove-member", "restore", "continue", "start-empty", "recover")) {
            assertThat(endpoint.post(change, fields)).contains("403", "management.endpoint.carousel.allow-changes");
        }
        assertThat(endpoint.post("backup", fields)).contains("403", "management.endpoint.carousel.backup-directory");
    }

    @Test
    void metadataDescribesThePropertiesOfTheManual() throws Exception {
        Path starter = Path.of(CarouselProperties.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (JarFile jar = new JarFile(starter.toFile())) {
            byte[] metadata = jar.getInputStream(jar.getEntry("META-INF/spring-configuration-metadata.json"))
                    .readAllBytes();
            String properties = new String(metadata, UTF_8).split("\"properties\"", 2)[1];
            Pattern described = Pattern.compile("\"name\": \"carousel\\.([^\"]+)\",[^}]*\"description\"");
            assertThat(described.matcher(properties).results().map(property -> property.group(1)))
                    .containsExactlyInAnyOrderElementsOf(Manual.names("Properties"));
        }
    }
}
