package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.itest.doubles.KeyOnlyConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SatellitesValidatorTest {
    private static ClusterConfiguration rack(int count, String parents) {
        return KeyOnlyConfiguration.of(
                Path.of("corosync.conf"),
                Map.of(
                        "satellites.rack.nodeid",
                        "100",
                        "satellites.rack.address",
                        "192.0.2.100",
                        "satellites.rack.count",
                        Integer.toString(count),
                        "satellites.rack.parents",
                        parents),
                List.of(new NodeConfiguration(1, "a", new TreeMap<>())));
    }

    @Test
    void reportsAnUnknownParentOncePerSection() {
        assertEquals(
                List.of("satellites.rack.parents refers to the node id 7, which is not in the nodelist"),
                new SatellitesValidator()
                        .validate(rack(5, "1, 7")).stream()
                                .filter(message -> message.contains("refers to"))
                                .toList());
    }

    @Test
    void predictsWhichSatellitesAreDisconnected() {
        assertEquals(List.of(), new SatellitesValidator().effects(rack(2, "1"), rack(5, "1")));
        assertEquals(
                List.of(ChangeEffect.disruptive("3 satellites are disconnected, from rack-3 to rack-5.")),
                new SatellitesValidator().effects(rack(5, "1"), rack(2, "1")));
    }
}
