package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.config.LinkLocalIds;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FloatingSettingsTest {
    @Test
    void partsAddAddressesAndMayHaveTheirOwnInterface() {
        Stream<String> parts = IntStream.range(0, 256).mapToObj(i -> "addr." + i + ": 10.0.0." + i + " 10.0.1." + i);
        FloatingSettings floating = TestElectors.parse(
                "a",
                Stream.concat(parts, Stream.of("interface: eth0", "interface.0: eth1"))
                        .toArray(String[]::new));
        assertEquals(512, floating.addresses().size());
        assertEquals(
                new FloatingSettings.Interfaces("maglev.floating.a.interface.0", List.of("eth1")),
                floating.interfacesOf(floating.addresses().get(1)));
        assertEquals(
                List.of("eth0"),
                floating.interfacesOf(floating.addresses().get(2)).names());
    }

    @ParameterizedTest
    @CsvSource({
        "weight.one: 254, from -253 to 253",
        "weight.one: 1.5, from -253 to 253",
        "weight.two: 5, floating.a.check lists",
        "reverse: two, floating.a.check lists",
        "addr.more: 192.0.2.1, only once",
        "interface.more: eth0, is unknown",
        "preempt_nodes: one, ids of nodes",
        "garp_repeat: 0, from 1 to 100"
    })
    void rejectsMistake(String line, String expected) {
        String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> TestElectors.parse("a", "addr: 192.0.2.1", "check: one", line))
                .getMessage();
        assertTrue(String.valueOf(message).contains(expected), message);
    }

    @Test
    void linkLocalAddressHasAnIdForEachOfItsInterfaces() {
        FloatingSettings floating = TestElectors.parse(
                "a", "addr: fe80::1/64 fe80::2", "interface: eth0", "addr.b: fe80::1/64", "interface.b: eth1");
        assertEquals(3, Set.copyOf(floating.ids()).size());
        assertEquals(
                floating.ipAddresses(),
                floating.ids().stream().map(LinkLocalIds::addressOf).toList());
        assertEquals(floating.ipAddresses().get(1), floating.ids().get(1));
        assertEquals(
                List.of("eth0"),
                floating.interfacesOf(floating.addresses().get(0)).names());
        assertEquals(
                List.of("eth1"),
                floating.interfacesOf(floating.addresses().get(2)).names());
    }

    @ParameterizedTest
    @CsvSource({
        "fe80::1, interface: eth0, interface.b: eth1 eth0",
        "fe80::1, interface: eth0, whole: yes",
        "fe80::1, whole: yes, interface.b: eth1",
        "2001:db8::1, interface: eth0, interface.b: eth1"
    })
    void rejectsARepeatedAddressThatMayBeTheSameOne(String address, String first, String second) {
        String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> TestElectors.parse("a", "addr: " + address, "addr.b: " + address, first, second))
                .getMessage();
        assertTrue(String.valueOf(message).contains("only once"), message);
    }

    @Test
    void sectionNeedsQuorumAndMaySplitByDefaultAndNeedsNoAddress() {
        FloatingSettings plain = TestElectors.parse("a", "addr: 192.0.2.1");
        assertTrue(plain.needsQuorum());
        assertFalse(plain.isWhole());
        FloatingSettings other = TestElectors.parse("a", "quorum: no", "whole: yes");
        assertFalse(other.needsQuorum());
        assertTrue(other.isWhole());
        assertEquals(List.of(), other.addresses());
    }

    @ParameterizedTest
    @CsvSource({"100, -200, 1", "100, 200, 254", "255, -50, 255", "0, 50, 0"})
    void weightsNeitherExcludeNodeNorChangeTheLimits(int priority, int change, int expected) {
        FloatingSettings floating = TestElectors.parse("a", "addr: 192.0.2.1", "priority.1: " + priority);
        assertEquals(expected, floating.effectivePriority(1, change));
    }
}
