package carousel.text.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.config.AddressText;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The strings that getaddrinfo(3) of glibc 2.36 accepts as addresses, with its results. */
class AddressLiteralTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, 10.0.0.1",
        "10.1, 10.0.0.1",
        "10.1.513, 10.1.2.1",
        "1234, 0.0.4.210",
        "4294967295, 255.255.255.255",
        "010.0.0.1, 8.0.0.1",
        "0x0a.0.0.0X1, 10.0.0.1",
        "0x0a000001, 10.0.0.1",
        "0, 0.0.0.0",
        "fd00::1, fd00::1",
        "::, ::",
        "1:2:3:4:5:6:7::, 1:2:3:4:5:6:7:0",
        "1:2:3:4:5:6:10.0.0.1, 1:2:3:4:5:6:a00:1",
        "FD00:0:0:0:0:0:0:2, fd00::2",
        "::ffff:10.0.0.2, ::ffff:10.0.0.2",
        "::10.0.0.2, ::10.0.0.2",
        "fd00::2%1, fd00::2",
        "fe80::2%7, fe80::2",
        "fe80::2%not-there, fe80::2",
    })
    void parsesAddresses(String text, String address) {
        InetAddress parsed = AddressLiteral.parse(text);
        assertNotNull(parsed);
        assertEquals(address, AddressText.of(parsed));
        assertFalse(AddressLiteral.isHostName(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "two",
                "10.0.0.1.",
                "10..1",
                "256.0.0.1",
                "10.0.0.256",
                "1.2.3.4.5",
                "08.0.0.1",
                "4294967296",
                "0x",
                "0xg",
                "1e3",
                "+1",
                "-1",
                "99999999999999999999",
                "10.0.0.1a",
                "١٠.٠.٠.١",
                "[10.0.0.1]"
            })
    void recognisesHostNames(String text) {
        assertNull(AddressLiteral.parse(text));
        assertTrue(AddressLiteral.isHostName(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":",
                ":::",
                "1::2::3",
                "1:2:3:4:5:6:7",
                "1:2:3:4:5:6:7:8:9",
                "1:2:3:4:5:6:7:8::",
                "12345::",
                "g::",
                "[::1]",
                "10.0.0.1::",
                "::10.0.0.01",
                "::10.0.0.256",
                "::1:10.0.0.1:2",
                "two:5405",
                "fd00::2%eth0",
                "fe80::2%",
                "fe80::2%a b",
                "fe80::2%an-interface-of-16",
                "::1%%1"
            })
    void rejectsMalformedAddresses(String text) {
        assertNull(AddressLiteral.parse(text));
        assertFalse(AddressLiteral.isHostName(text));
    }

    /** The interface may not exist yet, so its name is kept as a string. */
    @Test
    void linkLocalAddressKeepsItsInterface() {
        Inet6Address address = assertInstanceOf(Inet6Address.class, AddressLiteral.parse("fe80::1%if0"));
        assertEquals("fe80::1%if0", address.getHostName());
        assertEquals(0, address.getScopeId());
    }
}
