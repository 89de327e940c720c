package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the set-ups of a backend from {@code docs/features/load-balancer.md}, and combines them as it instructs. */
final class BackendManual {
    static final String ADDRESS = "10.77.0.11";
    static final String ADDRESS6 = "2001:db8:77::11";
    static final String VIP = "192.0.2.10";
    static final String VIP6 = "2001:db8:f::10";

    private static final Pattern DEVICE_ROW =
            Pattern.compile("\\| `(\\w+)` \\| (IPv[46]) \\| (IPv4|any) \\| `(ip link add .*)` \\|");

    /**
     * The set-up of one backend.
     *
     * @param encapsulations the values of {@code encap} that it accepts
     * @param routes the combinations of addresses that it serves
     * @param settings the lines of its file in {@code /etc/sysctl.d}
     * @param unit the {@code Exec} lines of its systemd unit
     */
    record Setup(List<String> encapsulations, List<Route> routes, List<String> settings, List<String> unit) {
        /** Returns the commands of the unit's lines with this key, such as {@code ExecStart}. */
        List<String> commands(String key) {
            return unit.stream()
                    .filter(line -> line.startsWith(key + "="))
                    .map(line -> line.substring(key.length() + 1))
                    .toList();
        }
    }

    /** A virtual address, and the backend's address in its pool. */
    record Route(String vip, String backend) {}

    private BackendManual() {}

    static List<Setup> setups() throws IOException {
        String page = Files.readString(Path.of(System.getProperty("docs.dir"), "features/load-balancer.md"));
        List<String> settings = block(page, "arp_ignore");
        List<String> unit = block(page, "[Service]");
        List<String> fou = block(page, "modprobe fou");
        List<Setup> setups = new ArrayList<>();
        DEVICE_ROW.matcher(page).results().forEach(row -> {
            boolean isIpv6 = row.group(2).equals("IPv6");
            List<Route> routes = (row.group(3).equals("any") ? Stream.of(VIP, VIP6) : Stream.of(VIP))
                    .map(vip -> new Route(vip, isIpv6 ? ADDRESS6 : ADDRESS))
                    .toList();
            List<String> withDevice = unit.stream()
                    .map(line -> line.replaceAll("ip link add .*", row.group(4)))
                    .toList();
            setups.add(new Setup(List.of(row.group(1)), routes, settings, withDevice));
            if (row.group(1).equals("ipip")) {
                List<String> withPort = new ArrayList<>(withDevice);
                fou.forEach(line -> withPort.add(isIpv6 ? forIpv6(line) : line));
                setups.add(new Setup(List.of("gue", "gue-header"), routes, settings, withPort));
            }
        });
        setups.add(new Setup(
                List.of("direct"),
                List.of(new Route(VIP, ADDRESS), new Route(VIP6, ADDRESS6)),
                settings.stream().filter(line -> !line.contains("rp_filter")).toList(),
                unit.stream().filter(line -> line.contains("ip address")).toList()));
        return setups;
    }

    private static String forIpv6(String line) {
        return line.replace("modprobe fou", "modprobe fou6").replace("ip fou", "ip -6 fou");
    }

    /** Returns the lines of the page's only code block that contains the text. */
    static List<String> block(String page, String text) {
        List<String> blocks = Pattern.compile("(?m)(?:^    .*\\n+)++")
                .matcher(page)
                .results()
                .map(found -> found.group())
                .filter(block -> block.contains(text))
                .toList();
        assertEquals(1, blocks.size(), "the number of code blocks with " + text);
        return blocks.get(0).strip().lines().map(String::strip).toList();
    }
}
