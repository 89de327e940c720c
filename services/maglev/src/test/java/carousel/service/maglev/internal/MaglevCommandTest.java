package carousel.service.maglev.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.FakeNode;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.itest.doubles.ManualLoop;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.control.MaglevService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MaglevCommandTest {
    private static final int ACK = 0x10;

    @TempDir
    Path directory;

    private final TestBalancer balancer = new TestBalancer();
    private final MaglevCommand command = new MaglevCommand(balancer.installer, balancer.service);

    @AfterEach
    void end() {
        balancer.close();
    }

    private String run(String... arguments) throws Exception {
        return command.maglev(arguments);
    }

    /** Runs the command and returns its lines with normalised spaces. */
    private List<String> lines(String... arguments) throws Exception {
        return run(arguments)
                .lines()
                .map(line -> line.strip().replaceAll(" +", " "))
                .toList();
    }

    private static ByteBuffer packet(int port) {
        return Packets.tcp("10.9.1.5", port, "192.0.2.10", 80, ACK);
    }

    @Test
    void hungNodeIsNotTakenForOneWithoutABalancer() {
        MaglevService hung = new MaglevService(balancer.installer, Runnable::run);
        hung.attach(new FakeNode(1, KeyOnlyConfiguration.of(Path.of("corosync.conf"), Map.of()), new ManualLoop()) {
            @Override
            public Path stateDirectory() {
                return directory;
            }
        });
        CompletableFuture<?> status = new LoadBalancerComponent(balancer.installer, hung).status();

        IllegalStateException failure = assertThrows(
                IllegalStateException.class, () -> new MaglevCommand(balancer.installer, hung).maglev(new String[0]));

        assertTrue(failure.toString().contains("did not respond"), failure.toString());
        assertFalse(status.isDone());
    }

    @Test
    void listsAddressesAndBackends() throws Exception {
        balancer.configure();
        balancer.plane.accept(packet(51_000));
        assertEquals(
                List.of(
                        "",
                        "ADDRESS PORT PROTOCOL NAME POOL PACKETS THIS NODE",
                        "192.0.2.10 80 tcp web web 1 ready",
                        "",
                        "POOL BACKEND STATE SLOTS ENCAP OWN CHECK",
                        "web 10.77.0.11 up 21846 gre none",
                        "web 10.77.0.12 up 21846 gre none",
                        "web 10.77.0.13 up 21845 gre none",
                        "",
                        "PLANE CONDITION DEVICES",
                        "memory forwarding"),
                lines().stream().skip(1).toList());
        assertTrue(run("state", "--json").contains("\"name\": \"10.77.0.13\", \"addr\": \"10.77.0.13\""));
    }

    @Test
    void escapesControlCharactersInErrors() throws Exception {
        balancer.configure();
        balancer.set("mtu", "\u001b[31m9\n9");
        balancer.node.loop.advanceMillis(500);
        assertEquals(
                "Configuration not applied: maglev.mtu is \"?[31m9?9\", expected a number from 576 to 65535.",
                lines().get(1));
    }

    @Test
    void lookupShowsBackendAndReason() throws Exception {
        balancer.configure();
        String end = " (hash 04e6586fe4e287cd, decided by memory)";
        assertEquals(
                "web: to 10.77.0.11 of pool web, new flow, table slot 63093" + end,
                run("lookup", "10.9.1.5:51000", "192.0.2.10:80"));
        balancer.plane.accept(packet(51_000));
        assertEquals(
                "web: to 10.77.0.11 of pool web, known flow" + end,
                run("lookup", "10.9.1.5:51000", "192.0.2.10:80", "tcp"));
        assertEquals(
                "{\"plane\": \"memory\", \"outcome\": \"drop\", \"reason\": \"no_vip\"}",
                run("lookup", "10.9.1.5:51000", "192.0.2.10:80", "udp", "--json"));
    }

    @Test
    void listsTablesAndFlows() throws Exception {
        balancer.configure();
        balancer.plane.accept(packet(51_000));
        balancer.node.loop.advanceMillis(20_000);
        assertTrue(lines("table").get(1).startsWith("web 65537 21845 21846 "), run("table"));
        assertTrue(lines("flows").get(1).matches("web 10\\.77\\.0\\.11 1 1 1 [0-9]+"), run("flows"));
        assertEquals("web 10.77.0.12 0 0 0 0", lines("flows").get(2));
        assertTrue(run("table", "--json").startsWith("{\"web\": {\"table_size\": 65537, "));
        assertTrue(run("flows", "--json").startsWith("{\"web\": {\"10.77.0.11\": {\"active_flows\": 1, "));
    }

    @Test
    void reportsMissingConfiguration() {
        assertEquals(
                "The load balancer is not configured: this node has no maglev.* keys.",
                assertThrows(IllegalStateException.class, () -> run()).getMessage());
    }

    @Test
    void doesNotDenyTheFirstKeysBeforeTheyAreInstalled() throws Exception {
        String starting =
                "The load balancer has not started on this node. Try again, and see the log if it does not start.";
        balancer.blockInstaller();
        balancer.set("tunnel.1", "10.99.0.1");
        assertEquals(
                starting,
                assertThrows(IllegalStateException.class, () -> run("drain", "10.77.0.11"))
                        .getMessage());

        balancer.configure();
        assertEquals(
                starting, assertThrows(IllegalStateException.class, () -> run()).getMessage());

        balancer.resumeInstaller();
        assertTrue(run().contains("192.0.2.10"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "table 1 | maglev: unexpected argument \"1\"; see maglev -h",
                "drain | maglev: missing argument, expected BACKEND; see maglev -h",
                "weight 10.77.0.11 65536 | The weight is \"65536\", expected a number from 0 to 65535.",
                "enable 10.77.0.99 | There is no backend \"10.77.0.99\". Run \"carousel maglev\" to list the backends.",
                "lookup 10.9.1.5:51000 | maglev: missing argument, expected DESTINATION; see maglev -h",
                "replay /in /out --json | maglev: option '--json' does not apply to \"maglev replay FILE FILE\"; see maglev -h",
                "lookup 10.9.1.5 192.0.2.10:80 | \"10.9.1.5\" is not an address with a port, such as 10.9.1.5:51000 or [2001:db8::5]:51000.",
                "lookup 10.9.1.5:65536 192.0.2.10:80 | The port is 65536, expected at most 65535.",
                "lookup 10.9.1.5:1 192.0.2.10:80 icmp | The protocol is \"icmp\", expected tcp or udp.",
                "lookup 10.9.1.5:1 [2001:db8::1]:80 | 10.9.1.5:1 and [2001:db8::1]:80 are of different address families.",
            })
    void reportsUsageErrors(String arguments, String expected) {
        balancer.configure();
        String message = assertThrows(Exception.class, () -> run(arguments.split(" ", -1)))
                .getMessage();
        assertEquals(expected, String.valueOf(message).lines().findFirst().orElse(""));
    }

    /** Writes a pcap file with one packet. */
    private Path capture(ByteBuffer packet) throws IOException {
        int length = packet.remaining();
        ByteBuffer bytes = ByteBuffer.allocate(24 + 16 + length)
                .putInt(0xa1b2c3d4)
                .putInt(0x0002_0004)
                .putLong(0)
                .putInt(65_535)
                .putInt(101)
                .putLong(0)
                .putInt(length)
                .putInt(length)
                .put(packet);
        return Files.write(directory.resolve("in.pcap"), bytes.array());
    }

    @Test
    void replaysCaptureIntoFile() throws Exception {
        balancer.configure();
        Path in = capture(packet(51_000));
        Path out = directory.resolve("out.pcap");
        assertTrue(lines("replay", in.toString(), out.toString()).contains("1 vip.web.packets"));
        assertEquals(Files.size(in) + 24, Files.size(out), "one tunnel header more");
        assertTrue(lines("replay", in.toString(), in.toString()).contains("1 vip.web.packets"));
        assertEquals(Files.size(out), Files.size(in), "it may take its own place");
    }

    @Test
    void failedReplayLeavesFilesUnchanged() throws Exception {
        balancer.configure();
        Path text = Files.writeString(directory.resolve("text"), "x".repeat(100));
        Path out = Files.writeString(directory.resolve("out.pcap"), "precious");
        assertReplayFails("The file is not in pcap format; ", text, out);
        assertEquals("precious", Files.readString(out));
        assertReplayFails(
                directory.resolve("none") + " cannot be read: No such file or directory.",
                directory.resolve("none"),
                out);
        Path nowhere = directory.resolve("none/out.pcap");
        assertReplayFails(nowhere + " cannot be written: No such file or directory.", text, nowhere);
        assertReplayFails(directory + " cannot be written: Is a directory.", text, directory);
        assertReplayFails("\"in.pcap\" is not an absolute path, such as /tmp/in.pcap.", Path.of("in.pcap"), out);
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(2, files.count(), "nothing is left behind");
        }
    }

    private void assertReplayFails(String expected, Path in, Path out) {
        String message = assertThrows(IOException.class, () -> run("replay", in.toString(), out.toString()))
                .getMessage();
        assertTrue(String.valueOf(message).startsWith(expected), message);
    }

    @Test
    void jsonKeepsItsNamesAndOrder() throws Exception {
        balancer.set("floating.ip.addr", "192.0.2.20");
        balancer.set("floating.ip.priority.1", "0");
        balancer.configure();
        balancer.set("pool.web.backends", "10.77.0.11");
        balancer.set("persistent", "yes");
        balancer.node.loop.advanceMillis(500);
        String all = String.join(
                "\n",
                run("--json"),
                run("flows", "--json"),
                run("table", "--json").replaceFirst("us\": \\d+", "us\": 0"),
                run("lookup", "10.9.1.5:51000", "192.0.2.10:80", "--json"));
        assertEquals("""
                {"epoch": 1002, "problem": "", "planes": {}, "data_planes": [{"condition": "forwarding, persistent", \
                "devices": [], "plane": "memory"}], "problems": [], "vips": [{"name": "web", "addr": "192.0.2.10", \
                "proto": "tcp", "port": 80, "pool": "web", "readiness": "ready", "reason": "", "announcement": \
                "none"}], "backends": [{"pool": "web", "name": "10.77.0.11", "addr": "10.77.0.11", "state": "up", \
                "step": 10, "slots": 65537, "encap": "gre", "own_check": "none", "own_check_detail": ""}], \
                "floating": [{"name": "ip", "addresses": ["192.0.2.20"], "owner": 0, "priority": 0, "role": \
                "excluded"}]}
                {"web": {"10.77.0.11": {"active_flows": 0, "new_flows": 0, "packets": 0, "bytes": 0}}}
                {"web": {"table_size": 65537, "min_slots": 65537, "max_slots": 65537, "changed_slots_last": 43691, \
                "rebuilds": 2, "build_us": 0, "digest": \
                "ccdfec163ea23ff794acfd1706b5abaf44298ff47b09721489ba6392c40e16ed"}}
                {"plane": "memory", "outcome": "forward", "vip": "web", "pool": "web", "backend": "10.77.0.11", \
                "hash": "04e6586fe4e287cd", "known": false}""", all);
    }

    @Test
    void showsWhyAddressIsNotServed() throws Exception {
        balancer.configure();
        balancer.installer.remove(balancer.plane);
        assertEquals(
                "192.0.2.10: Not served by this node. No data plane can forward it. Fix the problems of the data planes.",
                lines().get(1));
        assertTrue(lines().contains("192.0.2.10 80 tcp web web 0 blocked"), run());
        assertTrue(run("--json").contains("\"readiness\": \"blocked\""), run("--json"));
    }
}
