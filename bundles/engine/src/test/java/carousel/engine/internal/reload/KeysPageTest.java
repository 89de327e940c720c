package carousel.engine.internal.reload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import carousel.api.config.ClusterConfiguration;
import carousel.api.totem.Totem;
import carousel.engine.internal.Configurations;
import carousel.engine.internal.FakeKnet;
import carousel.itest.doubles.ManualPage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the defaults in docs/configuration-keys.md that the engine supplies. */
class KeysPageTest {
    private static final String PAGE = "configuration-keys.md";

    private final ClusterConfiguration omitted = Configurations.threeNodes(Path.of("state"));

    @Test
    void configVersionHasTheDocumentedDefault() throws IOException {
        assertEquals(
                ManualPage.defaults(PAGE, "### General").get("config_version"),
                Long.toString(FailoverConfiguration.forLinks(omitted).configVersion()));
    }

    @Test
    void failureDetectionHasTheDocumentedDefault() throws IOException {
        String documented = ManualPage.defaults(PAGE, "### Failover").getOrDefault("failure_detection", "");
        String other = documented.equals("adaptive") ? "corosync" : "adaptive";

        assertEquals(FailoverConfiguration.forRing(omitted), FailoverConfiguration.forRing(withDetection(documented)));
        assertNotEquals(FailoverConfiguration.forRing(omitted), FailoverConfiguration.forRing(withDetection(other)));
    }

    @Test
    void tokenParkingHasTheDocumentedDefault() throws IOException {
        List<String> calls = new ArrayList<>();
        Totem totem = (Totem) Proxy.newProxyInstance(
                Totem.class.getClassLoader(), new Class<?>[] {Totem.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("setTokenParking")) {
                        calls.add(Boolean.TRUE.equals(arguments[0]) ? "yes" : "no");
                    }
                    return null;
                });
        new RunningConfiguration(omitted, new FakeKnet(new ArrayList<>()), totem, settings -> {}).openLinks();

        assertEquals(List.of(ManualPage.defaults(PAGE, "### Token parking").getOrDefault("token_parking", "")), calls);
    }

    private static ClusterConfiguration withDetection(String mode) {
        ClusterConfiguration configuration = Configurations.threeNodes(Path.of("state"));
        configuration.keys().put("totem.failure_detection", mode);
        return configuration;
    }
}
