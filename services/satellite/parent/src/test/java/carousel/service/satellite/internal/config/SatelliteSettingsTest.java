package carousel.service.satellite.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SatelliteSettingsTest {
    private static SatelliteSettings read(String... lines) {
        TreeMap<String, String> keys = new TreeMap<>();
        for (String line : lines) {
            String[] parts = line.split("=", 2);
            keys.put("satellites." + parts[0], parts[1]);
        }
        keys.put("totem.version", "2");
        return SatelliteSettings.of(keys, Set.of(1, 2, 3));
    }

    private static Satellite satellite(SatelliteSettings settings, int nodeId) {
        return Objects.requireNonNull(settings.satellites().get(nodeId));
    }

    @Test
    void sectionDefinesOneSatellite() {
        SatelliteSettings settings =
                read("edge.nodeid=1001", "edge.address=10.1.0.9", "edge.port=6000", "edge.parents=3 1");
        assertEquals(List.of(), settings.problems());
        Satellite satellite = satellite(settings, 1001);
        assertEquals("1001 (edge)", String.valueOf(satellite));
        assertEquals("/10.1.0.9:6000", satellite.address().toString());
        assertEquals(List.of(3, 1), satellite.parents());
    }

    @Test
    void sectionDefinesManySatellites() {
        SatelliteSettings settings = read("rack.nodeid=1001", "rack.address=10.1.0.250", "rack.count=300");
        assertEquals(300, settings.satellites().size());
        Satellite last = satellite(settings, 1300);
        assertEquals("rack-300", last.name());
        assertEquals("/10.1.2.37:5405", last.address().toString());
    }

    @Test
    void grantsApplyToEverySatelliteOfTheSection() {
        SatelliteSettings settings = read("rack.nodeid=1001", "rack.address=e[1-2]", "rack.cmap_read=shop., *");
        assertEquals(List.of("shop.", ""), satellite(settings, 1002).cmapRead());
    }

    @Test
    void emptyGrantAllowsNothing() {
        SatelliteSettings settings = read("edge.nodeid=1001", "edge.address=10.1.0.9", "edge.cmap_read=");
        assertEquals(List.of(), satellite(settings, 1001).cmapRead());
    }

    @Test
    void sectionWithTheRemovedKeyForWritesKeepsItsSatellite() {
        SatelliteSettings settings = read("edge.nodeid=1001", "edge.address=10.1.0.9", "edge.cmap_write=*");
        assertEquals(List.of(), settings.problems());
        assertEquals(List.of(), satellite(settings, 1001).cmapRead());
    }

    @Test
    void countsIpv6Addresses() {
        SatelliteSettings settings = read("rack.nodeid=1001", "rack.address=fd00::ffff", "rack.count=2");
        assertEquals(
                "fd00:0:0:0:0:0:1:0",
                satellite(settings, 1002).address().getAddress().getHostAddress());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "edge.address=10.1.0.9 | satellites.edge: nodeid is missing, expected a number from 1 to 65535",
                "edge.nodeid=x edge.address=10.1.0.9 | satellites.edge: nodeid is \"x\", expected a number from 1 to 65535",
                "edge.nodeid=1001 | satellites.edge: address is missing, expected an IP address, a host, a network like 10.1.0.0/24, or hosts like edge[1-300]",
                "edge.nodeid=1001 edge.address=10.1.0.256 | satellites.edge: address is \"10.1.0.256\", expected an IP address, a host, a network like 10.1.0.0/24, or hosts like edge[1-300]",
                "edge.nodeid=1001 edge.address=e[9-1] | satellites.edge: address is \"e[9-1]\", expected an IP address, a host, a network like 10.1.0.0/24, or hosts like edge[1-300]",
                "edge.nodeid=1001 edge.address=10.0.0.0/8 | satellites.edge: address is \"10.0.0.0/8\", expected a network address with a prefix length from /16 to /30",
                "edge.nodeid=1001 edge.address=10.0.0.7/24 | satellites.edge: address is \"10.0.0.7/24\", expected a network address with a prefix length from /16 to /30",
                "edge.nodeid=9 edge.address=e[1-3] edge.count=4 | satellites.edge: count is \"4\", expected a number from 1 to 3",
                "edge.nodeid=3 edge.address=10.1.0.9 | satellites.edge: nodeid 3 is already used by a node of the ring",
                "edge.nodeid=65535 edge.count=2 edge.address=10.1.0.9 | satellites.edge: nodeid and count give the last satellite the id 65536, expected at most 65535",
                "edge.nodeid=9 edge.address=10.1.0.9 edge.parents=9999999999"
                        + " | satellites.edge: parents is \"9999999999\", expected names or ids of nodes",
                "edge.nodeid=9 edge.address=10.1.0.9 edge.cmap_read=a., | satellites.edge: cmap_read is \"a.,\", expected prefixes of cmap keys such as \"shop.\", or * for all keys",
                "edge.nodeid=9 edge.address=10.1.0.9 edge.cmap_read=a.* | satellites.edge: cmap_read is \"a.*\", expected prefixes of cmap keys such as \"shop.\", or * for all keys",
                "a.nodeid=9 a.address=10.1.0.9 b.nodeid=9 b.address=10.1.0.8 | satellites.b: nodeid 9 is already used by satellite a",
            })
    void skipsInvalidSectionWithReason(String lines, String problem) {
        assertEquals(List.of(problem), read(lines.split(" ", -1)).problems());
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.0.0/23, 510, 10.1.0.1, 10.1.1.254",
        "fd00::/120, 254, fd00:0:0:0:0:0:0:1, fd00:0:0:0:0:0:0:fe",
        "edge.example, 1, edge.example, edge.example",
        "edge[08-107].example, 100, edge08.example, edge107.example"
    })
    void ruleCoversAllItsHosts(String rule, int count, String first, String last) {
        SatelliteSettings settings = read("rack.nodeid=1001", "rack.address=" + rule);
        assertEquals(count, settings.satellites().size());
        assertEquals(first, satellite(settings, 1001).address().getHostString());
        assertEquals(last, satellite(settings, 1000 + count).address().getHostString());
    }
}
