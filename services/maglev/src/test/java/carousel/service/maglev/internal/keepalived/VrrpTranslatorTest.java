package carousel.service.maglev.internal.keepalived;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.common.process.CommandArguments;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the files of these tests, {@code ~} ends a line. */
class VrrpTranslatorTest {
    @TempDir
    Path directory;

    private static String instance(String name, String settings) {
        return "vrrp_instance %s { interface eth0 ~ virtual_ipaddress { 192.0.2.%s } ~ %s }~"
                .formatted(name, (int) name.charAt(0), settings);
    }

    private Translation translate(String... contents) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String content : contents) {
            files.add(Files.writeString(directory.resolve(files.size() + ".conf"), content.replace('~', '\n')));
        }
        Translation result = ImportProgram.translate(files);
        assertFalse(result.text().contains("Correct this"), result::text);
        return result;
    }

    private static List<String> notes(Translation result) {
        return result.notes().stream()
                .filter(note -> !note.equals(VrrpTranslator.ONE_FILE))
                .toList();
    }

    /** Asserts the keys that match a pattern, and that nothing behaves differently. */
    private static void assertKeys(String expected, String pattern, Translation result) {
        assertEquals(List.of(), notes(result));
        assertEquals(
                expected,
                result.maglev().keys("").entrySet().stream()
                        .filter(key -> key.getKey().matches(pattern))
                        .map(key -> key.getKey().replace("floating.a.", "") + "=" + key.getValue())
                        .collect(Collectors.joining(", ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            weight -20         | s                    | check=s, weight.s=-20
            weight 2           | s weight 0           | check=s
            interval 1         | s weight 5 reverse   | check=s, reverse=s, weight.s=5
            weight 5 reverse   | s weight 7 noreverse | check=s, weight.s=7
            """)
    void translatesWeights(String definition, String entry, String expected) throws IOException {
        String file =
                "vrrp_script s { script true ~" + definition + "}~" + instance("a", "track_script {" + entry + "}");

        assertKeys(expected, "floating.a.(check|weight|reverse).*", translate(file));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            192.0.2.1 192.0.2.2/24                    | 192.0.2.1 192.0.2.2/24           | eth0
            192.0.2.1 dev eth1.5 192.0.2.2 192.0.2.3  | 192.0.2.1 192.0.2.2 192.0.2.3    | eth1.5
            192.0.2.1 label eth0:1 192.0.2.2          | 192.0.2.1 192.0.2.2              | eth0
            192.0.2.1 brd 192.0.2.255 2001:db8::1     | 192.0.2.1 2001:db8::1            | eth0
            """)
    void takesEveryAddressOnALine(String line, String addresses, String device) throws IOException {
        Translation result = translate("vrrp_instance a { interface eth0 ~ virtual_ipaddress { " + line + " } }");

        assertEquals(addresses, result.maglev().keys("").get("floating.a.addr"));
        assertEquals(device, result.maglev().keys("").get("floating.a.interface"));
        assertEquals(1, notes(result).size(), result::text);
        assertTrue(notes(result).get(0).contains("ignores all but the first"), result::text);
    }

    @Test
    void reportsALineThatBeginsWithAnOption() throws IOException {
        Translation result =
                translate("vrrp_instance a { interface eth0 ~ virtual_ipaddress { 192.0.2.1 ~ dev eth1 192.0.2.2 } }");

        assertEquals("192.0.2.1", result.maglev().keys("").get("floating.a.addr"));
        assertTrue(notes(result).get(0).contains("dev: Expected an IP address"), result::text);
    }

    @Test
    void instanceMayHaveALinkLocalAddressOnTwoInterfaces() throws IOException {
        String file = "vrrp_instance a { interface eth0 ~ virtual_ipaddress { fe80::1 ~ fe80::1 dev eth1 } }";

        assertKeys(
                "addr.1=fe80::1, addr.2=fe80::1, interface.1=eth0 ens0, interface.2=eth1 ens1",
                "floating.a.(addr|interface).*",
                translate(file, file.replace("eth", "ens").replace("{ interface", "{ priority 50 ~ interface")));
    }

    @Test
    void instancesWithOneLinkLocalAddressFindTheirCounterpartsByAnotherAddress() throws IOException {
        String instance = "vrrp_instance %s { interface eth%2$d ~ virtual_router_id 1 ~ priority %3$d ~"
                + " virtual_ipaddress { fe80::1 ~ 2001:db8:%2$d::1 } }~";
        Translation result = translate(
                instance.formatted("a", 1, 110) + instance.formatted("b", 2, 120),
                instance.formatted("c", 1, 10) + instance.formatted("d", 2, 20));

        assertEquals("eth2", result.maglev().keys("").get("floating.b.interface"));
        assertEquals("20", result.maglev().keys("").get("floating.b.priority.2"));
    }

    @Test
    void syncGroupIgnoresTheWeightsOfInstancesByDefault() throws IOException {
        String file = "vrrp_script s { script true ~ weight 2 }~ vrrp_sync_group a { group { b c } ~ OPTION }~"
                + instance("b", "track_script { s }~ track_interface { eth1 weight -9 }") + instance("c", "");

        assertKeys("check=link_eth1", "floating.a.(check|weight).*", translate(file.replace("OPTION", "")));
        assertKeys("weight.s=2", "floating.a.weight.s", translate(file.replace("OPTION", "track_script { s }")));
        assertKeys(
                "check=s link_eth1, weight.s=2, weight.link_eth1=-9",
                "floating.a.(check|weight).*",
                translate(file.replace("OPTION", "sync_group_tracking_weight")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            virtual_ipaddress { 10.0.0.1 }          | quorum=no
            virtual_ipaddress { 10.0.0.1 dev eth1 } | quorum=no, whole=yes
            """)
    void instanceMovesWholeIfItHasSeveralInterfaces(String setting, String expected) throws IOException {
        assertKeys(expected, "floating.a.(quorum|whole)", translate(instance("a", setting)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            notify_master /bin/true                 | command.a.notify_master=/bin/true, check=link_eth0
            notify /bin/true ~ dont_track_primary   | command.a.notify=/bin/true
            virtual_ipaddress { 10.0.0.1 dev eth1 } | addr=10.0.0.1, check=link_eth0
            """)
    void tracksTheInterfaceOfAnInstanceThatHasNoAddressOnIt(String settings, String expected) throws IOException {
        Translation result = translate("vrrp_instance a { interface eth0 ~" + settings + "}");

        assertFalse(result.isEmpty());
        assertKeys(expected, "floating.a.(addr|check)|command.a.*", result);
    }

    @Test
    void repeatedNotifyMasterCoversALowerPriorityAdvertisement() throws IOException {
        String settings = "notify_master \"/bin/true x\" ~ notify_master_rx_lower_pri \"/bin/true  x\"";

        assertKeys("command.a.notify_master=/bin/true x", "command.*", translate(instance("a", settings)));
    }

    @Test
    void tracksProcessesAndOtherInterfaces() throws IOException {
        String file = "vrrp_track_process p { process a.out ~ delay 2 }~"
                + instance("a", "track_process { p }~ track_interface { eth0 ~ eth1 }");

        assertKeys(
                "check.p.fall=3, command.p=pgrep -x a\\.out, command.link_eth1=grep -qx 1 /sys/class/net/eth1/carrier",
                "command.*|check.p.fall",
                translate(file));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            state MASTER ~ nopreempt ~ priority 150       | nopreempt         | preempt=no, preempt_nodes=1
            state BACKUP ~ nopreempt ~ priority 150       | nopreempt         | preempt=no
            nopreempt ~ priority 255                      | state BACKUP      | preempt=yes
            state MASTER ~ preempt_delay 9 ~ priority 150 | state BACKUP      | preempt=yes
            preempt_delay 9 ~ priority 150                | preempt_delay 9   | preempt=yes, preempt_delay_ms=9000
            """)
    void preemptsLikeKeepalived(String first, String second, String expected) throws IOException {
        assertKeys(expected, "floating.a.preempt.*", translate(instance("a", first), instance("a", second)));
    }

    @Test
    void instanceOverridesGlobalAnnouncements() throws IOException {
        String file = "global_defs { vrrp_garp_master_refresh 60 ~ vrrp_garp_master_repeat 2 }~"
                + instance("a", "garp_master_repeat 3 ~ garp_master_delay 10");

        assertKeys("garp_refresh_ms=60000, garp_repeat=3, garp_delay_ms=10000", "floating.a.garp.*", translate(file));
    }

    @Test
    void keepsQuotingAndUsersOfCommands() throws IOException {
        String file =
                "global_defs { script_user nobody }~ vrrp_script s { script \"sh -c \\\"ss | grep :80\\\"\" ~ user root }~"
                        + instance(
                                "a.1",
                                "track_script { s }~ notify_master \"/bin/true 'a b'\" web www ~ notify /bin/echo");

        assertKeys(
                "command.s.quoted=sh -c 'ss | grep :80', command.a_1.notify_master=runuser -u web -g www -- /bin/true 'a b', "
                        + "command.a_1.notify=runuser -u nobody -- /bin/echo, command.a_1.notify_as=INSTANCE a.1",
                "command.*",
                translate(file));
    }

    @Test
    void scriptsOfAGroupAndItsInstancesGetTheirOwnArguments() throws Exception {
        String file = "vrrp_sync_group a { group { b c } ~ notify echo }~" + instance("b", "notify \"echo 'x y'\"")
                + instance("c", "");
        String line = Objects.requireNonNull(translate(file).maglev().keys("").get("command.a.notify"));

        Process process = new ProcessBuilder(CommandArguments.split(line + " GROUP a MASTER 100")).start();

        assertEquals(
                "GROUP a MASTER 100\nx y INSTANCE b MASTER 100\n",
                new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }

    @Test
    void splitsManyAddressesIntoParts() throws IOException {
        List<String> addresses =
                IntStream.range(0, 256).mapToObj(i -> "198.51.100." + i + "/32").toList();

        Map<String, String> keys = translate(
                        "vrrp_instance a { interface eth0 ~ virtual_ipaddress {" + String.join("~", addresses) + "}}")
                .maglev()
                .section("floating")
                .section("a")
                .section("addr")
                .keys("");

        assertEquals(String.join(" ", addresses), String.join(" ", keys.values()));
    }

    @Test
    void namesWhatOnlyAnotherServersFileHas() throws IOException {
        Translation result = translate(
                instance("a", "priority 150"),
                instance("a", "notify_master /bin/true ~ virtual_routes { 10.0.0.0/8 via 192.0.2.1 }")
                        + instance("b", ""));

        assertEquals(2, result.notes().size(), result::text);
        assertTrue(
                result.notes()
                        .get(0)
                        .contains("1.conf differs from the first file in command.a.notify_master, floating.b.addr."),
                result::text);
        assertTrue(result.notes().get(1).contains("traffic that needs them fails"), result::text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            use_vmac                                 | lose the address at a failover
            dont_track_primary                       | gives the address up
            track_file { f }                         | does not move the address
            notify_master "echo {x}"                  | does not run when the owner changes
            notify_master "true > b"                    | reach the program as arguments
            virtual_ipaddress { 10.0.0.1 scope link } | ordinary one of global scope
            virtual_ipaddress { 10.0.0.1/x }         | No node serves this address
            notify_master_rx_lower_pri /bin/true     | notify_master runs again instead
            @host priority 7                         | The line has no effect
            priority many                            | The default applies
            """)
    void statesTheConsequenceOfADifference(String setting, String consequence) throws IOException {
        List<String> notes = notes(translate(instance("a", setting)));

        assertEquals(1, notes.size(), notes::toString);
        assertTrue(notes.get(0).contains(consequence), notes::toString);
    }

    @Test
    void namesACheckThatOnlyAnotherInstanceOfTheFirstFileHas() throws IOException {
        String script = "vrrp_script s { script /bin/true }~";
        String tracked = "priority 150 ~ track_script { s }";
        Translation result = translate(
                script + instance("a", tracked) + instance("b", "priority 90"),
                script + instance("a", "priority 90") + instance("b", tracked));

        assertTrue(result.text().contains("floating.a.check, floating.b.check"), result::text);
    }

    @Test
    void masterWithoutAPriorityHasTheHighest() throws IOException {
        Translation result = translate(instance("a", "state MASTER"), instance("a", "priority 150"));

        assertEquals("255", result.maglev().keys("").get("floating.a.priority.1"));
    }

    @Test
    void namesALateScriptADeprecatedAddressAndARetriedCommand() throws IOException {
        String script = "vrrp_script alive { script /bin/true }~";
        String tracking = instance("a", "track_script { alive }");
        assertEquals(List.of(), notes(translate(script + tracking)));
        assertTrue(notes(translate(tracking + script)).get(0).contains("so keepalived ignores it"));
        assertTrue(notes(translate("vrrp_instance a { interface eth0 ~ virtual_ipaddress { 2001:db8::1/64 } }"))
                .get(0)
                .contains("added as deprecated"));
        assertTrue(translate(instance("a", "notify_master /bin/true"))
                .remarks()
                .toString()
                .contains("retried five times"));
    }
}
