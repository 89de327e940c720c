package carousel.itests.limits;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.Deflater;

/** The limits of what an operator configures, deploys and runs. */
final class ConfigurationLimits {
    static final List<Limit> ALL = List.of(
            new Limit(
                    "Size of `corosync.conf`",
                    "more than 16777216 bytes",
                    ring -> ring.refusedReload("# a comment\n".repeat(2_000_000))),
            new Limit(
                    "Keys and sections in `corosync.conf`",
                    "more than 50000 keys and sections",
                    ring -> ring.refusedReload(section("large", 1_400_000, key -> key + ":1\n"))),
            new Limit(
                    "Paths and values of all keys",
                    "more than 4000000 characters",
                    ring -> ring.refusedReload(
                            section("s".repeat(240), 45_000, key -> key + ":" + "v".repeat(300) + "\n"))),
            new Limit(
                    "Nodes in the nodelist",
                    "more than 384 nodes",
                    ring -> ring.refusedReload(section("nodelist", 15_000, ConfigurationLimits::node))),
            new Limit(
                    "Satellites",
                    "more than 6000 satellites",
                    ring -> ring.refusedReload("satellites {\nedge {\nnodeid: 3\naddress: 127.62.0.0/17\n}\n}\n")),
            new Limit(
                    "Supervised applications",
                    "more than 1000 applications",
                    ring -> ring.refusedReload(section("sam", 15_000, ConfigurationLimits::application))),
            new Limit(
                    "Units of one application",
                    "33 units, expected at most 32",
                    ring -> ring.refusedReload("sam {\napplication {\nname: chain\nunit:"
                            + repeat(33, number -> " u" + number + ".service") + "\n}\n}\n")),
            new Limit(
                    "Memory of the section `maglev`",
                    "half of the Java heap",
                    ring -> ring.refusedReload("maglev {\nconnections: 16777216\n}\n")),
            new Limit(
                    "Slots of all NAT pools",
                    "524288",
                    ring -> ring.refusedReload(section("maglev", 33, ConfigurationLimits::natPool))),
            new Limit(
                    "Addresses in the section `maglev`",
                    "65536",
                    ring -> ring.refusedReload(section("maglev", 2700, ConfigurationLimits::backends))),
            new Limit(
                    "Size of a settings file",
                    "more than 1048576 bytes",
                    ring -> logged(ring, "large.cfg", "key=value\n".repeat(1_000_000), "large\\.cfg")),
            new Limit(
                    "SNMP managers",
                    "expected at most 32",
                    ring -> logged(
                            ring,
                            "carousel.notify.cfg",
                            "snmp.managers=" + repeat(20_000, number -> " 127.0.61.3:" + number),
                            "snmp\\.managers has")),
            new Limit(
                    "Jar for `carousel deploy`",
                    "more than 16777216 bytes",
                    ring -> ring.refused("deploy " + jar(ring, 17))),
            new Limit("Jar that one node receives", "small.*1/8 of this node's heap", ring -> {
                String output = ring.refused("deploy " + jar(ring, 15));
                assertFalse(ring.usual().shell("deploy").contains("oversized"));
                return output;
            }),
            new Limit(
                    "Shared settings and bundle names",
                    "expected at most 262144",
                    ring -> ring.refused("config set shop" + repeat(300, key -> " k" + key + "=" + "v".repeat(1000)))),
            new Limit(
                    "Output of `carousel on`, per node",
                    "interrupted after 262144 bytes",
                    ring -> ring.refused("on small 'cat " + lines(ring) + "'")),
            new Limit(
                    "Input of `sort` and `tail` in the shell",
                    "at most 100000 lines",
                    ring -> ring.refused("cat " + lines(ring) + " | sort")));

    private ConfigurationLimits() {}

    static String repeat(int count, IntFunction<String> text) {
        return IntStream.rangeClosed(1, count).mapToObj(text).collect(Collectors.joining());
    }

    static String section(String name, int count, IntFunction<String> entry) {
        return name + " {\n" + repeat(count, entry) + "}\n";
    }

    static String application(int number) {
        return "application {\nname: a" + number + "\ncommand: sleep 600\n}\n";
    }

    private static String node(int id) {
        return "node {\nnodeid: " + id + "\nring0_addr: 127.63." + id / 200 + "." + (id % 200 + 1) + "\n}\n";
    }

    private static String natPool(int number) {
        return """
                vip.p%1$d.addr: 127.64.0.%1$d
                vip.p%1$d.port: 80
                pool.p%1$d.backends: 127.65.0.%1$d
                pool.p%1$d.encap: nat
                pool.p%1$d.table_size: 65537
                """.formatted(number);
    }

    private static String backends(int pool) {
        String network = " 127." + (66 + pool / 256) + "." + pool % 256 + ".";
        return "pool.p" + pool + ".backends:" + repeat(25, host -> network + host) + "\n";
    }

    private static String logged(LimitedRing ring, String name, String content, String pattern) throws Exception {
        Path file = ring.writeSettings(name, content);
        try {
            return ring.awaitLog(pattern);
        } finally {
            Files.delete(file);
        }
    }

    private static Path lines(LimitedRing ring) throws IOException {
        return Files.writeString(ring.file("lines"), "a line\n".repeat(200_000));
    }

    private static Path jar(LimitedRing ring, int mebibytes) throws IOException {
        Path jar = ring.file("oversized.jar");
        try (JarOutputStream output =
                new JarOutputStream(Files.newOutputStream(jar), LimitedRing.manifest("oversized"))) {
            output.setLevel(Deflater.NO_COMPRESSION);
            output.putNextEntry(new JarEntry("padding"));
            output.write(new byte[mebibytes << 20]);
        }
        return jar;
    }
}
