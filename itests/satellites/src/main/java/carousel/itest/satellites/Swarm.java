package carousel.itest.satellites;

import carousel.itest.support.SatelliteHost;
import carousel.itest.support.TestSatellite;
import carousel.loop.internal.NodeEventLoop;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * A program of many satellites with consecutive ids and addresses. It reads commands, a line each, and answers each by one line.
 *
 * <pre>
 * parents              how many satellites each parent has, 0 for none: 0:3 2:100 3:97
 * join GROUP COUNT     so many join, evenly chosen from all satellites; responds with COUNT
 * groups SIZE          all join groups of this size, except for a remainder; responds with the number that join
 * members              fewest and most members that one of those sees, in the groups of the last command
 * bytes                fewest and most bytes that one of those has received
 * flood ..., late ...  see {@link FlowCommands}; the first member of each of those groups sends
 * </pre>
 */
public final class Swarm {
    private final LocalSatellites satellites = new LocalSatellites();
    private final NodeEventLoop loop = satellites.loop();
    private final List<TestSatellite> started = new ArrayList<>();
    private final List<SwarmMember> joined = new ArrayList<>();
    private final FlowCommands flows = new FlowCommands(loop);

    /** The number of groups to which the current message has been sent. */
    private int sentGroups;

    private Swarm() {}

    /** Runs until the input ends. Arguments: cluster, secret file, first id, first address, port, count. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Swarm swarm = new Swarm();
        swarm.start(
                arguments[0],
                Files.readAllBytes(Path.of(arguments[1])),
                Integer.parseInt(arguments[2]),
                InetAddress.getByName(arguments[3]).getAddress(),
                Integer.parseInt(arguments[4]),
                Integer.parseInt(arguments[5]));
        System.out.println("ready");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            System.out.println(swarm.run(line.split(" ", -1)));
        }
        swarm.satellites.close();
    }

    private void start(String cluster, byte[] key, int firstId, byte[] firstAddress, int port, int count) {
        satellites.open(key);
        BigInteger first = new BigInteger(1, firstAddress);
        onLoop(() -> {
            for (int i = 0; i < count; i++) {
                TestSatellite satellite = satellites.add(new SatelliteHost.Place(
                        cluster, firstId + i, new InetSocketAddress(address(first.add(BigInteger.valueOf(i))), port)));
                satellite.start();
                started.add(satellite);
            }
            return count;
        });
    }

    private static InetAddress address(BigInteger number) {
        byte[] address = new byte[4];
        for (int i = 0; i < address.length; i++) {
            address[i] = number.shiftRight(8 * (address.length - 1 - i)).byteValue();
        }
        try {
            return InetAddress.getByAddress(address);
        } catch (UnknownHostException e) {
            throw new AssertionError("four bytes are an address", e);
        }
    }

    private <T> T onLoop(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, loop).join();
    }

    private String run(String[] arguments) throws InterruptedException {
        return switch (arguments[0]) {
            case "parents" -> onLoop(this::parents);
            case "join" -> onLoop(() -> join(List.of(arguments[1]), Integer.parseInt(arguments[2])));
            case "groups" -> onLoop(() -> joinSmallGroups(Integer.parseInt(arguments[1])));
            case "members" -> onLoop(() -> range(SwarmMember::members));
            case "bytes" -> onLoop(() -> range(SwarmMember::receivedBytes));
            default -> flows.run(arguments);
        };
    }

    private String joinSmallGroups(int size) {
        List<String> groups = IntStream.range(0, started.size() / size)
                .mapToObj(number -> "group-" + number)
                .toList();
        return join(groups, groups.size() * size);
    }

    /** Lets satellites join the groups in turn, so that consecutive joins do not share a group. */
    private String join(List<String> groups, int count) {
        joined.clear();
        for (int i = 0; i < count; i++) {
            SwarmMember member =
                    new SwarmMember(started.get(i * started.size() / count), loop, flows::arrived, flows::pump);
            member.join(groups.get(i % groups.size()));
            joined.add(member);
        }
        flows.configure(count, (number, bytes) -> sendToAll(groups.size(), number, bytes));
        return Integer.toString(count);
    }

    /** Sends a message to each group. Returns false if the call must be repeated for the remaining groups. */
    private boolean sendToAll(int groups, long number, int bytes) {
        for (; sentGroups < groups; sentGroups++) {
            if (!joined.get(sentGroups).send(number, bytes)) {
                return false;
            }
        }
        sentGroups = 0;
        return true;
    }

    private String range(ToLongFunction<SwarmMember> count) {
        LongSummaryStatistics counts = joined.stream().mapToLong(count).summaryStatistics();
        return joined.isEmpty() ? "0 0" : counts.getMin() + " " + counts.getMax();
    }

    private String parents() {
        TreeMap<Integer, Integer> counts = new TreeMap<>();
        started.forEach(satellite -> counts.merge(satellite.parent(), 1, Integer::sum));
        StringBuilder text = new StringBuilder();
        counts.forEach((parent, count) -> text.append(text.length() == 0 ? "" : " ")
                .append(parent)
                .append(':')
                .append(count));
        return text.toString();
    }
}
