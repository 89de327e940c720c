package carousel.itests.pods;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs embedded nodes like the pods of a StatefulSet, with a real name server and the JVM's default name cache. */
class StatefulSetIT {
    private static final Pattern ACKNOWLEDGED = Pattern.compile("acknowledged (p[0-9-]+)\\.");

    @TempDir
    Path directory;

    private PodNetwork network;
    private final List<BackgroundRun> pods = new ArrayList<>();

    @BeforeEach
    void openNetwork() throws IOException, InterruptedException {
        network = new PodNetwork(directory);
        network.open();
    }

    @AfterEach
    void stopAll() throws IOException, InterruptedException {
        pods.forEach(BackgroundRun::close);
        network.close();
    }

    @Test
    void formsOneClusterAndLosesNoWriteWhileAllPodsAreReplaced() throws Exception {
        // Two halves start apart, and one pod starts before its name exists.
        network.separate(true, List.of(1, 2), List.of(3, 4));
        BackgroundRun zero = start(0, 1, "data0");
        await(zero, "Waiting until a name resolves");
        for (int ordinal = 0; ordinal < 4; ordinal++) {
            network.publish(ordinal, ordinal + 1);
        }
        BackgroundRun one = start(1, 2, "data1");
        BackgroundRun two = start(2, 3, "data2");
        BackgroundRun three = start(3, 4, "data3");
        await(one, "The ring now has the nodes");
        await(two, "The start is still waiting");
        await(three, "The start is still waiting");
        await(zero, "The start is still waiting"); // A majority is not enough for the first start.
        for (BackgroundRun pod : pods) {
            assertFalse(pod.output().contains("started as"));
        }
        network.separate(false, List.of(1, 2), List.of(3, 4));
        awaitWrites(zero);
        awaitWrites(one);
        awaitWrites(two);
        awaitWrites(three); // It joins without a vote.

        // Each replacement gets the address that another pod has just given up.
        crash(zero);
        zero = replace(0, 5, "data0");
        one.close();
        one = replace(1, 1, "empty");

        // A pod gets a vote while another one is down.
        crash(two);
        zero.writeLine("add 4 " + PodNetwork.name(3));
        await(zero, "added 4");
        awaitWrites(three);
        two = replace(2, 2, "data2");
        await(two, "started as node 3 of [1, 2, 3, 4]");

        Set<String> acknowledged = new TreeSet<>();
        for (BackgroundRun pod : pods) {
            ACKNOWLEDGED.matcher(pod.output()).results().forEach(match -> acknowledged.add(match.group(1)));
        }
        for (BackgroundRun pod : List.of(zero, one, two, three)) {
            Set<String> lost = new TreeSet<>(acknowledged);
            lost.removeAll(keys(pod));
            assertEquals(Set.of(), lost);
        }
    }

    private BackgroundRun start(int ordinal, int slot, String dataDirectory) throws Exception {
        Path classes = Path.of(
                Pod.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<String> command = new ArrayList<>(network.inside(ordinal, slot));
        command.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m"));
        command.addAll(List.of("-cp", System.getProperty("samples.jar") + File.pathSeparator + classes));
        command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=info");
        command.addAll(List.of(Pod.class.getName(), PodNetwork.SERVICE, dataDirectory, "p" + pods.size() + "-"));
        BackgroundRun pod = new BackgroundRun(directory, command);
        pods.add(pod);
        return pod;
    }

    /** Starts a pod whose name still has its old address, updates the name, and waits until the pod writes. */
    private BackgroundRun replace(int ordinal, int slot, String dataDirectory) throws Exception {
        BackgroundRun pod = start(ordinal, slot, dataDirectory);
        await(pod, "Waiting until a name resolves");
        network.publish(ordinal, slot);
        awaitWrites(pod);
        return pod;
    }

    private static void crash(BackgroundRun pod) throws IOException, InterruptedException {
        pod.end("crash");
    }

    private static void awaitWrites(BackgroundRun pod) throws InterruptedException {
        Await.untilAsserted("the pod writes", () -> {
            String output = pod.output();
            assertTrue(ACKNOWLEDGED.matcher(output).results().count() >= 10, output);
        });
    }

    private static void await(BackgroundRun pod, String text) throws InterruptedException {
        Await.untilAsserted(text, () -> {
            String output = pod.output();
            assertTrue(output.contains(text), output);
        });
    }

    private static Set<String> keys(BackgroundRun pod) throws IOException, InterruptedException {
        pod.writeLine("keys");
        await(pod, " end\n");
        String line = pod.output()
                .lines()
                .filter(text -> text.startsWith("keys "))
                .findFirst()
                .orElseThrow();
        return Set.of(line.split(" ", -1));
    }
}
