package carousel.service.nozzle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks addresses and error messages against those of a Corosync daemon. */
class NozzleSettingsTest {
    private static NozzleSettings read(int nodeId, String... others) throws NozzleSettings.InvalidSettingsException {
        Map<String, String> keys =
                new TreeMap<>(Map.of("nozzle.name", "noz0", "nozzle.ipaddr", "192.168.10.0", "nozzle.ipprefix", "24"));
        for (int i = 0; i < others.length; i += 2) {
            keys.put("nozzle." + others[i], others[i + 1]);
        }
        keys.values().removeIf(String::isEmpty);
        NozzleSettings settings = NozzleSettings.read(keys, nodeId, NozzleSettingsTest::resolve);
        assertNotNull(settings);
        return settings;
    }

    private static InetAddress[] resolve(String name) throws UnknownHostException {
        if (!name.equals("network.test")) {
            throw new UnknownHostException(name);
        }
        return new InetAddress[] {
            InetAddress.getByAddress(new byte[16]), InetAddress.getByAddress(new byte[] {10, 7, 0, 0})
        };
    }

    @Test
    void readsThePrefixLikeADaemon() throws Exception {
        for (String prefix : List.of("024", "+24", "24bits")) {
            assertEquals(24, read(1, "ipprefix", prefix).prefixLength());
        }
        assertEquals(
                "nozzle IP address prefix must be >= 8 and <= 64 (got 65)",
                assertThrows(
                                NozzleSettings.InvalidSettingsException.class,
                                () -> read(1, "ipaddr", "fd00::", "ipprefix", "65"))
                        .getMessage());
    }

    @ParameterizedTest
    @CsvSource({
        "192.168.10.0, 24, 1, 192.168.10.1",
        "192.168.10.77, 24, 3, 192.168.10.3",
        "10.0.0.0, 8, 65535, 10.0.255.255",
        "10.1.2.128, 25, 200, 10.1.2.200",
        "10.1.2.128, 25, 300, 10.1.2.172",
        "10.1.2.4, 30, 2, 10.1.2.6",
        "fd00:1::, 64, 255, fd00:1::ff",
        "fd00::1, 64, 3, fd00::3",
        "fd00::7:0:1, 8, 3, fd00::3",
        "010.0x10.0.0, 24, 3, 8.16.0.3",
        "10.66048, 24, 3, 10.1.2.3",
        "network.test, 24, 3, 10.7.0.3",
    })
    void usesNodeIdAsHostPart(String address, String prefix, int nodeId, String expected) throws Exception {
        NozzleSettings settings = read(nodeId, "ipaddr", address, "ipprefix", prefix);
        assertEquals(expected, settings.address());
        assertEquals(Integer.parseInt(prefix), settings.prefixLength());
    }

    @Test
    void putsNodeIdIntoHardwareAddress() throws Exception {
        assertEquals("54:54:01:00:01:02", read(258).hardwareAddress());
        assertEquals(
                "02:00:00:00:00:07", read(7, "macaddr", "02:00:00:00:xx:xx").hardwareAddress());
        assertEquals(
                "02:AA:bb:cc:00:07", read(7, "macaddr", "02:AA:bb:cc:dd:ee").hardwareAddress());
    }

    @Test
    void returnsNullWithoutName() throws Exception {
        assertNull(NozzleSettings.read(Map.of("nozzle.name", ""), 1));
        assertNull(NozzleSettings.read(Map.of(), 1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "macaddr  | 54:54:01           | macaddr for nozzle device is not in the correct format '54:54:01'",
                "ipprefix | 99                 | nozzle IP address prefix must be >= 8 and <= 30 (got 99)",
                "ipprefix | 1e9                | nozzle IP address prefix must be >= 8 and <= 30 (got 1)",
                "ipaddr   | ''                 | No IP address supplied for Nozzle device",
                "ipprefix | ''                 | No prefix supplied for Nozzle IP address",
                "ipaddr   | 300.1.1.1          | Failed to parse IPv4 nozzle IP address",
                "ipaddr   | www.example.com    | Failed to parse IPv4 nozzle IP address",
                "ipaddr   | 10.08.0.0          | Failed to parse IPv4 nozzle IP address",
                "ipaddr   | 10.1.2.3.4         | Failed to parse IPv4 nozzle IP address",
                "ipaddr   | fd00:1:2:3:4:5:6:7 | Failed to parse IPv4 nozzle IP address",
                "ipaddr   | fdxx::             | nozzle.ipaddr fdxx:: is not an IPv6 network: expected up to 6 groups of hexadecimal digits before '::'",
                "name     | ../../bin/sh       | nozzle.name ../../bin/sh is not a valid interface name: use at most 15 bytes, without slashes or spaces",
                "name     | aNameOfSixteenCh   | nozzle.name aNameOfSixteenCh is not a valid interface name: use at most 15 bytes, without slashes or spaces",
            })
    void reportsInvalidSettings(String key, String value, String expectedMessage) {
        assertEquals(
                expectedMessage,
                assertThrows(NozzleSettings.InvalidSettingsException.class, () -> read(1, key, value))
                        .getMessage());
    }
}
