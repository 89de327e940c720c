package carousel.itest.boot;

import static org.assertj.core.api.Assertions.assertThat;

import carousel.blocks.Codec;
import carousel.blocks.CoordinatorStatus;
import carousel.blocks.LockHandle;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import carousel.shedlock.CarouselLockProvider;
import carousel.spring.CarouselAutoConfiguration;
import carousel.spring.CarouselProperties;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/** Runs a whole application with Actuator and ShedLock. */
@Timeout(300)
class ApplicationTest {
    /** Keeps concurrent builds on one machine apart. */
    private static final String NETWORK = "127.62." + ProcessHandle.current().pid() % 250 + ".";

    @TempDir
    Path directory;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableSchedulerLock(defaultLockAtMostFor = "1h")
    static class Application {
        static final AtomicReference<CoordinatorStatus.State> STATE_AT_SHUTDOWN = new AtomicReference<>();

        @Bean
        Job job() {
            return new Job();
        }

        @Bean
        DisposableBean lastUser(ClusterNode node) {
            return () -> STATE_AT_SHUTDOWN.set(node.coordinator().status().state());
        }
    }

    /** Starts faster than the whole application. No bean uses the node, so it must start despite lazy initialisation. */
    static final class NodeOnly {
        public static void main(String[] arguments) {
            System.setProperty("spring.main.lazy-initialization", "true");
            SpringApplication.run(CarouselAutoConfiguration.class, arguments);
        }
    }

    public static class Job {
        @SchedulerLock(name = "report")
        public void run(Runnable work) {
            work.run();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void runsNodeFromStartToShutdown(CapturedOutput log) throws Exception {
        byte[] key = new byte[128];
        new Random(1).nextBytes(key);
        String secret = Base64.getEncoder().encodeToString(key);
        ClusterNode node;
        try (ClusterNode peer = Carousel.cluster("orders")
                        .member(4, NETWORK + 1)
                        .member(7, NETWORK + 2)
                        .localAddress(NETWORK + 2)
                        .port(5415)
                        .sharedSecret(key)
                        .failureTimeout(Duration.ofSeconds(9))
                        .maxStateBytes(2 << 20)
                        .inMemory()
                        .awaitMajority(false)
                        .start();
                ConfigurableApplicationContext context = SpringApplication.run(
                        Application.class,
                        "--spring.application.name=orders",
                        "--carousel.nodes.4=" + NETWORK + 1,
                        "--carousel.nodes.7=" + NETWORK + 2,
                        "--carousel.local-address=" + NETWORK + 1,
                        "--carousel.port=5415",
                        "--carousel.shared-secret=" + secret,
                        "--carousel.failure-timeout=9s",
                        "--carousel.max-state-size=2MB",
                        "--carousel.data-directory=" + directory,
                        "--carousel.settings.[totem.max_messages]=19",
                        "--logging.level.carousel=trace",
                        "--management.endpoints.web.exposure.include=*",
                        "--management.endpoint.carousel.allow-changes=true",
                        "--management.endpoint.carousel.backup-directory=" + directory.resolve("backups"),
                        "--management.endpoint.env.show-values=always",
                        "--management.endpoint.configprops.show-values=always")) {
            node = context.getBean(ClusterNode.class);
            assertThat(node.coordinator().isAvailable()).isTrue();
            assertThat(node.id()).isEqualTo(4);
            assertThat(directory.resolve("corosync.conf")).content().contains("token: 9000", "max_messages: 19");
            peer.awaitAvailable(Duration.ofMinutes(1));
            node.map("prices", Codec.STRING).put("bread", "250");
            assertThat(peer.map("prices", Codec.STRING).get("bread")).contains("250");

            checkMetrics(context.getBean(MeterRegistry.class));
            checkShedLock(context.getBean(Job.class), peer);
            checkSecretIsHidden(context, secret);
            EndpointClient endpoint = new EndpointClient(context);
            checkForcedRelease(endpoint, peer);
            checkBackup(endpoint, peer);
            checkHealthFollowsMajority(context, peer);
            checkRecovery(endpoint, node);
        }
        assertThat(Application.STATE_AT_SHUTDOWN).hasValue(CoordinatorStatus.State.AVAILABLE);
        assertThat(node.coordinator().status().state()).isEqualTo(CoordinatorStatus.State.CLOSED);
        assertThat(log.getAll()).contains("exiting normally").doesNotContain(secret);
    }

    private static void checkMetrics(MeterRegistry registry) throws Exception {
        assertThat(registry.getMeters().stream()
                        .map(meter -> meter.getId().getName())
                        .filter(name -> name.startsWith("carousel."))
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(Manual.names("Metrics"));
        assertThat(registry.get("carousel.available").gauge().value()).isEqualTo(1);
        assertThat(registry.get("carousel.voters").gauge().value()).isEqualTo(2);
        assertThat(registry.get("carousel.failures.tolerable").gauge().value()).isEqualTo(0);
        assertThat(registry.get("carousel.state.limit").gauge().value()).isEqualTo(2 << 20);
        assertThat(registry.get("carousel.operations")
                        .tag("outcome", "completed")
                        .functionCounter()
                        .count())
                .isEqualTo(1);
    }

    private static void checkShedLock(Job job, ClusterNode peer) {
        AtomicInteger runs = new AtomicInteger();
        job.run(runs::incrementAndGet);
        assertThat(runs).hasValue(1);
        LockConfiguration report = new LockConfiguration(Instant.now(), "report", Duration.ofHours(1), Duration.ZERO);
        assertThat(new CarouselLockProvider(peer.coordinator()).lock(report)).isPresent();
        job.run(runs::incrementAndGet);
        assertThat(runs).hasValue(1);
    }

    private static void checkForcedRelease(EndpointClient endpoint, ClusterNode peer) throws Exception {
        assertThat(endpoint.get("")).startsWith("200 {group=carousel/coordinator, nodeId=4, state=AVAILABLE");
        assertThat(endpoint.get("members")).contains("{nodeId=7, addresses=[" + NETWORK + "2], voter=true");
        LockHandle held = peer.lock("invoices").acquire();
        String token = Long.toString(held.fencingToken());
        assertThat(endpoint.body("locks"))
                .isEqualTo(Map.of(
                        "locks",
                        List.of(Map.of(
                                "name", "invoices", "election", false, "nodeId", 7L, "fencingToken", token, "waiting", 0))));
        assertThat(endpoint.post("release", Map.of("name", "invoices"))).contains("400", "\"fencingToken\"");
        assertThat(endpoint.post("release", Map.of("name", "invoices", "fencingToken", "1")))
                .contains("409", "no holder with the token 1");
        assertThat(endpoint.post("release", Map.of("name", "invoices", "fencingToken", token)))
                .isEqualTo("200 {released=invoices}");
        held.lost().get();
    }

    private void checkBackup(EndpointClient endpoint, ClusterNode peer) throws Exception {
        for (String name : List.of("../outside", directory + "/outside", "..", "a/b", "a\n", "")) {
            assertThat(endpoint.post("backup", Map.of("file", name))).startsWith("400");
            assertThat(endpoint.post("restore", Map.of("file", name))).startsWith("400");
        }
        assertThat(endpoint.post("backup", Map.of("file", "monday"))).startsWith("200");
        assertThat(directory.resolve("backups/monday")).isNotEmptyFile();
        assertThat(endpoint.post("backup", Map.of("file", "monday"))).startsWith("409");
        assertThat(endpoint.post("restore", Map.of("file", "sunday"))).startsWith("409");
        peer.map("prices", Codec.STRING).put("bread", "260");
        assertThat(endpoint.post("restore", Map.of("file", "monday"))).startsWith("200");
        peer.awaitAvailable(Duration.ofMinutes(1));
        assertThat(peer.map("prices", Codec.STRING).get("bread")).contains("250");
    }

    /** Continues without the peer, which has been closed. */
    private static void checkRecovery(EndpointClient endpoint, ClusterNode node) {
        assertThat(endpoint.post("add-member", Map.of("nodeId", "4294967297"))).startsWith("400");
        assertThat(endpoint.post("backup", Map.of("file", "tuesday"))).startsWith("503");
        assertThat(endpoint.post("recover", Map.of())).startsWith("200");
        node.awaitAvailable(Duration.ofMinutes(1));
        assertThat(endpoint.get("status")).contains("voters=[4]");
        assertThat(node.map("prices", Codec.STRING).get("bread")).contains("250");
    }

    private static void checkSecretIsHidden(ConfigurableApplicationContext context, String secret) {
        assertThat(context.getBean(CarouselProperties.class).toString()).doesNotContain(secret);
        assertThat(query(context, "environmentEndpoint", "environmentEntry('carousel.port').property.value"))
                .isEqualTo("5415");
        assertThat(query(context, "environmentEndpoint", "environmentEntry('carousel.shared-secret').property.value"))
                .isEqualTo("******");
        String bean = "configurationPropertiesWithPrefix('carousel').contexts.values()[0].beans.values()[0]";
        assertThat(query(context, "configurationPropertiesReportEndpoint", "{%1$s.properties, %1$s.inputs}".formatted(bean)))
                .contains("5415")
                .doesNotContain(secret);
    }

    private static void checkHealthFollowsMajority(ConfigurableApplicationContext context, ClusterNode peer)
            throws InterruptedException {
        assertThat(query(context, "healthEndpoint", "healthForPath('carousel').status"))
                .isEqualTo("UP");
        assertThat(query(context, "healthEndpoint", "healthForPath('carousel').details"))
                .contains("tolerableFailures=0", "one more failure");
        peer.close();
        while (context.getBean(ClusterNode.class).coordinator().status().state()
                != CoordinatorStatus.State.NO_MAJORITY) {
            Thread.sleep(10);
        }
        assertThat(query(context, "healthEndpoint", "health().status")).isEqualTo("DOWN");
        assertThat(query(context, "healthEndpoint", "healthForPath('carousel').details"))
                .contains("state=NO_MAJORITY", "voters=[4, 7]", "reason=");
    }

    /** Calls an endpoint through an expression, because its classes differ between Spring Boot 3 and 4. */
    private static String query(ConfigurableApplicationContext context, String endpoint, String expression) {
        Object result = new SpelExpressionParser().parseExpression(expression).getValue(context.getBean(endpoint));
        return String.valueOf(result);
    }

    @Test
    void oldNettyIsReportedAsFailureAnalysis() throws Exception {
        Path log = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "--class-path",
                        "target/old-netty/netty-transport.jar" + File.pathSeparator
                                + System.getProperty("java.class.path"),
                        NodeOnly.class.getName(),
                        "--carousel.cluster-name=orders",
                        "--carousel.in-memory=true",
                        "--carousel.members=" + NETWORK + 3)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(4, TimeUnit.MINUTES)).isTrue();
            assertThat(Files.readString(log))
                    .containsSubsequence(
                            "APPLICATION FAILED TO START",
                            "Carousel needs Netty 4.2, but the application has netty-transport 4.1.",
                            "Action:",
                            "netty.version")
                    .doesNotContain("\tat ");
        } finally {
            process.destroyForcibly();
        }
    }
}
