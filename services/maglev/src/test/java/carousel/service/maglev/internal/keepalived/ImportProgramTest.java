package carousel.service.maglev.internal.keepalived;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportProgramTest {
    private static final String PRIMARY = """
            ! The primary server
            global_defs {
                router_id one
            }
            vrrp_script nginx {
                script "/usr/bin/pgrep -x nginx"
                interval 2
                fall 3
            }
            vrrp_instance LAN {
                state BACKUP
                interface eth0
                virtual_router_id 51
                priority 150   # preferred
                preempt_delay 1.5
                authentication {
                    auth_type PASS
                    auth_pass hunter2
                }
                virtual_ipaddress {
                    192.0.2.10/24
                }
                track_script { nginx }
            }
            virtual_server 192.0.2.10 443
            {
                delay_loop 6
                lvs_sched mh
                lvs_method DR
                persistence_timeout 50
                persistence_granularity 255.255.255.0
                virtualhost shop.example
                real_server 192.0.2.1 443 {
                    weight 2
                    SSL_GET {
                        url {
                            path /health
                            status_code 200 204
                            regex "all well"
                        }
                        retry 2
                    }
                }
            }
            """;

    private static final String BACKUP = PRIMARY.replace("LAN", "other_name")
            .replace("eth0", "ens3")
            .replace("priority 150", "priority 90")
            .replace("preempt_delay 1.5", "nopreempt");

    @TempDir
    Path directory;

    private Translation translate(String... contents) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String content : contents) {
            files.add(Files.writeString(directory.resolve(files.size() + ".conf"), content));
        }
        return ImportProgram.translate(files);
    }

    private static String keys(Translation translation, String prefix) {
        return translation.maglev().keys("").entrySet().stream()
                .filter(key -> key.getKey().startsWith(prefix))
                .map(key -> key.getKey().substring(prefix.length()) + "=" + key.getValue())
                .collect(Collectors.joining(", "));
    }

    private List<String> notes(Translation translation) {
        return translation.notes().stream()
                .map(note -> note.replace(directory + "/", ""))
                .toList();
    }

    @Test
    void translatesTwoServersCompletely() throws IOException {
        Translation result = translate(PRIMARY, BACKUP);

        assertEquals(List.of(), result.notes());
        assertEquals(
                "addr=192.0.2.10/24, interface=eth0 ens3, quorum=no, check=nginx, preempt=no, preempt_nodes=1, preempt_delay_ms=1500, "
                        + "priority.1=150, priority.2=90",
                keys(result, "floating.LAN."));
        assertEquals("type=command, interval_ms=2000, timeout_ms=2000, rise=1, fall=3", keys(result, "check.nginx."));
        assertEquals("nginx=/usr/bin/pgrep -x nginx", keys(result, "command."));
        assertEquals(
                "addr=192.0.2.10, port=443, pool=192_0_2_10-443, key=source, affinity_s=50, affinity_prefix=24, "
                        + "other_ports=local, icmp_echo=reply",
                keys(result, "vip.192_0_2_10-443."));
        assertEquals(
                "encap=direct, check=192_0_2_10-443, backend.192_0_2_1-443.addr=192.0.2.1, "
                        + "backend.192_0_2_1-443.weight=2",
                keys(result, "pool.192_0_2_10-443."));
        assertEquals(
                "type=https, path=/health, host=shop.example, status=200 204, expect=all well, port=443, "
                        + "interval_ms=6000, timeout_ms=5000, rise=1, fall=3, via=backend",
                keys(result, "check.192_0_2_10-443."));
    }

    private static String instanceOfRouter51(String name, String device, int priority, String address) {
        return "vrrp_instance " + name + " {\ninterface " + device + "\nvirtual_router_id 51\npriority " + priority
                + "\nvirtual_ipaddress {\n" + address + "\n}\n}\n";
    }

    @Test
    void addressesTellInstancesWithOneRouterIdApart() throws IOException {
        String first = instanceOfRouter51("A", "eth0", 101, "192.0.2.100")
                + instanceOfRouter51("B", "eth1", 101, "198.51.100.100");
        String secondA = instanceOfRouter51("A2", "eth0", 90, "192.0.2.100");

        Translation both = translate(first, secondA + instanceOfRouter51("B2", "eth1", 102, "198.51.100.100/32"));
        assertEquals("1=101, 2=90", keys(both, "floating.A.priority."));
        assertEquals("1=101, 2=102", keys(both, "floating.B.priority."));
        assertEquals("=eth1", keys(both, "floating.B.interface"));

        assertEquals("1=101, 2=0", keys(translate(first, secondA), "floating.B.priority."));
    }

    @Test
    void syncGroupBecomesOneFloatingAddress() throws IOException {
        Translation result = translate("""
                vrrp_sync_group both { group { inside outside } }
                vrrp_instance inside {
                    interface eth0
                    nopreempt
                    virtual_ipaddress { 10.0.0.1 }
                }
                vrrp_instance outside {
                    interface eth1
                    virtual_ipaddress { 2001:DB8::0:1/64 }
                }
                """);

        assertEquals(
                "quorum=no, whole=yes, preempt=no, addr.1=10.0.0.1, addr.2=2001:db8::1/64, interface.1=eth0, interface.2=eth1, priority.1=100",
                keys(result, "floating.both."));
        assertTrue(result.notes().toString().contains("differ in priority or preemption"), result::text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lb_kind NAT                       | encap=nat, check=none, backend.b.addr=10.0.0.1, backend.b.port=8080
            protocol TCP                      | encap=nat, check=none, backend.b.addr=10.0.0.1, backend.b.port=8080
            lb_kind TUN                       | encap=ipip, check=none, backend.b.addr=10.0.0.1
            lvs_method TUN type gre           | encap=gre, check=none, backend.b.addr=10.0.0.1
            lvs_method TUN type gue port 5555 | encap=gue-header, check=none, backend.b.addr=10.0.0.1
            """)
    void translatesForwardingMethods(String setting, String expected) throws IOException {
        Translation result = translate("virtual_server 192.0.2.1 80 {\n" + setting + "\nreal_server 10.0.0.1 8080\n}");

        assertEquals(expected, keys(result, "pool.192_0_2_1-80.").replace("10_0_0_1-8080", "b"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TCP_CHECK { connect_port 81 }                   | type=tcp, port=81
            SMTP_CHECK                                      | type=tcp, expect=220, port=53
            PING_CHECK                                      | type=icmp
            HTTP_GET                                        | type=http, status=200-299, port=53
            DNS_CHECK { type AAAA ; name example.org }      | type=dns, query=example.org, query_type=aaaa, port=53
            UDP_CHECK { payload 01 ab ; require_reply ff }  | type=udp, send_hex=01ab, expect_hex=ff, port=53
            MISC_CHECK { misc_path /bin/true }              | type=command, port=53
            """)
    void translatesCheckers(String checker, String expected) throws IOException {
        Translation result = translate(
                "virtual_server 192.0.2.1 53 {\nreal_server 10.0.0.1 {\n" + checker.replace(';', '\n') + "\n}\n}");

        assertEquals(checker.equals("SMTP_CHECK") ? 1 : 0, result.notes().size(), result::text);
        assertEquals(expected, keys(result, "check.192_0_2_1-53.").split(", interval_ms", -1)[0]);
    }

    @Test
    void listsWhatItCannotTranslateWithoutValues() throws IOException {
        Translation result = translate("""
                $PASSWORD=hunter2
                virtual_server fwmark 7 {
                    real_server 10.0.0.1 80
                }
                virtual_server 192.0.2.1 80 {
                    lb_algo wlc
                    sorry_server 10.0.0.9 80
                    real_server 10.0.0.1 80 {
                        HTTP_GET { url { path "/a{b" } }
                        TCP_CHECK { connect_port 81 }
                    }
                    real_server 10.0.0.2 80 { weight many }
                }
                """);

        assertEquals(
                List.of(
                        "0.conf:10: TCP_CHECK",
                        "0.conf:12: weight",
                        "0.conf:1: $PASSWORD",
                        "0.conf:2: virtual_server",
                        "0.conf:5: virtual_server",
                        "0.conf:6: lb_algo",
                        "0.conf:7: sorry_server",
                        "0.conf:9: path"),
                notes(result).stream()
                        .map(note -> note.replaceFirst("^(\\S+ \\S+): .*", "$1"))
                        .sorted()
                        .toList());
        assertFalse(result.text().contains("hunter2"));
    }

    @Test
    void reportsAResultThatTheBalancerWouldReject() throws IOException {
        Translation result = translate("virtual_server 192.0.2.1 80 {\nreal_server 2001:db8::1 80\n}");

        assertEquals(1, result.notes().size());
        assertTrue(result.notes().get(0).startsWith("Correct this before"), result::text);
    }

    @Test
    void followsIncludesAndGroups() throws IOException {
        Files.createDirectory(directory.resolve("conf.d"));
        Files.writeString(directory.resolve("conf.d/a.conf"), "192.0.2.1 80");
        Files.writeString(directory.resolve("conf.d/b.conf"), "192.0.2.2 81");
        Files.writeString(directory.resolve("conf.d/c.disabled"), "192.0.2.3 82");

        Translation result = translate("""
                virtual_server_group web {
                    include conf.d/*.conf
                }
                virtual_server group web { real_server 10.0.0.1 }
                """);

        assertEquals(
                "addr=192.0.2.1, port=80, pool=web, other_ports=local, icmp_echo=reply",
                keys(result, "vip.192_0_2_1-80."));
        assertEquals(
                "addr=192.0.2.2, port=81, pool=web, other_ports=local, icmp_echo=reply",
                keys(result, "vip.192_0_2_2-81."));
        assertEquals("", keys(result, "vip.192_0_2_3-82."));
    }

    @Test
    void mentionsAnIncludeThatMatchesNothing() throws IOException {
        Translation result = translate(PRIMARY + "\ninclude absent.d/*.conf\n");

        assertTrue(result.notes().stream().anyMatch(note -> note.contains("No file on this host matches absent.d/")));
    }

    @Test
    void byteOrderMarkAndLineEndingsDoNotMatter() throws IOException {
        Map<String, String> expected = translate(PRIMARY).maglev().keys("");
        Path file = directory.resolve("windows.conf");
        Files.writeString(file, "\ufeff" + PRIMARY.replace("\n", " \t\r\n").replace("priority", "PRIORITY"));

        assertEquals(expected, ImportProgram.translate(List.of(file)).maglev().keys(""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            vrrp_instance a {    | 0.conf:1: the block has no closing brace.
            }                    | 0.conf:1: the closing brace has no opening brace.
            {                    | 0.conf:1: the opening brace follows no keyword.
            include 0.conf       | Check whether a file includes itself.
            includem absent.conf | absent.conf does not exist, which includem forbids.
            """)
    void namesTheCauseOfAnError(String content, String message) {
        IOException error = assertThrows(IOException.class, () -> translate(content));

        assertTrue(error.toString().endsWith(message), error.getMessage());
    }

    @Test
    void rejectsAnEndlessFile() {
        IOException error =
                assertThrows(IOException.class, () -> ImportProgram.translate(List.of(Path.of("/dev/zero"))));

        assertTrue(error.toString().contains("it has more than 4194304 bytes"), error.getMessage());
    }

    @Test
    void outputStaysWellFormedForMutatedFiles() throws IOException {
        Random random = new Random(1);
        List<String> insertions =
                List.of("\"{\"", "\"}\"", "${X}", "-1", "99999999999", "\u001b", "é".repeat(600), "\n");
        int translated = 0;
        for (int i = 0; i < 300; i++) {
            String content = new StringBuilder(PRIMARY)
                    .insert(random.nextInt(PRIMARY.length()), insertions.get(random.nextInt(insertions.size())))
                    .toString();
            String text;
            try {
                text = translate(content).text();
            } catch (IOException unbalancedBraces) {
                continue;
            }
            translated++;
            for (String line : text.lines().toList()) {
                assertTrue(line.getBytes(UTF_8).length < 512, line);
                assertTrue(line.matches("(#\\P{Cc}*)?| *([\\w-]+ \\{|}|[\\w-]+: [^{}\\p{Cc}]*)"), line);
            }
        }
        assertTrue(translated > 250, "translated " + translated);
    }

    @Test
    void exitStatusTellsTheOutcome() throws IOException {
        Path good = Files.writeString(directory.resolve("good.conf"), PRIMARY);
        Path empty = Files.writeString(directory.resolve("empty.conf"), "");
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(output, true, UTF_8);

        assertEquals(0, ImportProgram.run(List.of(good.toString()), out, out));
        assertTrue(output.toString(UTF_8).contains("\nmaglev {\n    check {\n        nginx {\n"));
        assertEquals(1, ImportProgram.run(List.of(empty.toString()), out, out));
        for (String useless : List.of(
                "vrrp_script a { script true }\nvrrp_instance b { track_script { a } }",
                "vrrp_sync_group a { group { absent }\nnotify /bin/true }",
                "vrrp_instance b { virtual_ipaddress { $ADDRESS } }",
                "virtual_server 192.0.2.1 80 { lb_kind DR }")) {
            assertEquals(
                    1,
                    ImportProgram.run(List.of(Files.writeString(empty, useless).toString()), out, out),
                    useless);
        }
        assertEquals(2, ImportProgram.run(List.of(), out, out));
    }
}
