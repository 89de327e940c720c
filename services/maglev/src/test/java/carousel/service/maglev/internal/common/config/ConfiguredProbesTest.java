package carousel.service.maglev.internal.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.maglev.ForwardingState.Port;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfiguredProbesTest {
    @ParameterizedTest
    @CsvSource({"vip, http, 6", "vip, udp, 17", "vip, icmp, 0", "auto, http, 0", "backend, http, 0"})
    void onlyCheckOfTheVirtualAddressOpensItsPort(String via, String type, int protocol)
            throws InvalidConfigurationException {
        TreeMap<String, String> keys = new TreeMap<>(Map.of(
                "vip.web.addr", "192.0.2.10",
                "vip.web.port", "80",
                "pool.web.backends", "192.0.2.1",
                "pool.web.encap", "direct",
                "check.web.type", type,
                "check.web.via", via));
        if (!type.equals("icmp")) {
            keys.put("check.web.port", "8080");
        }
        if (type.equals("udp")) {
            keys.put("check.web.send", "ping");
        }
        assertEquals(
                protocol == 0 ? List.of() : List.of(new Port(InetAddress.ofLiteral("192.0.2.10"), protocol, 8080)),
                ConfiguredProbes.checkedPorts(ConfigurationParser.parse(keys)));
    }
}
