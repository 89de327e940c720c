package carousel.engine.internal.reload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.totem.Totem;
import carousel.engine.internal.Configurations;
import carousel.engine.internal.FakeKnet;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the engine honours the defaults of its keys. */
class EngineKeysTest {
    private final ClusterConfiguration omitted = Configurations.threeNodes(Path.of("state"));

    @Test
    void configVersionIsZeroByDefault() {
        assertEquals(0, FailoverConfiguration.forLinks(omitted).configVersion());
    }

    @Test
    void tokenParkingHasTheDefinedDefault() {
        List<String> calls = new ArrayList<>();
        Totem totem = (Totem) Proxy.newProxyInstance(
                Totem.class.getClassLoader(), new Class<?>[] {Totem.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("setTokenParking")) {
                        calls.add(Boolean.TRUE.equals(arguments[0]) ? "yes" : "no");
                    }
                    return method.getReturnType() == long.class ? 0L : null;
                });
        new RunningConfiguration(omitted, new FakeKnet(new ArrayList<>()), totem, settings -> {}).openLinks();

        assertEquals(List.of(EngineKeys.TOKEN_PARKING.defaultValue()), calls);
    }
}
