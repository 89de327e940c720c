package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import carousel.itests.fixture.BundleVariant;
import carousel.itests.fixture.LoadBundle;
import carousel.itests.fixture.NodeBundles;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Two balancers that forward by the kernel's program, and a third one to which the kernel refuses it. */
class MaglevKernelIT extends BalancerCluster {
    private static final int REFUSED = 3;

    /** Gives the node the BPF file system that all nodes share, and that outlives them. */
    private static final String MOUNT = "mount --bind \"$0\" /sys/fs/bpf && exec ";

    @BeforeAll
    static void start() throws Exception {
        start("interfaces: eth0\npersistent: yes\n", MaglevKernelIT::wrapper);
        String state = lab.node(1).shell("carousel:maglev");
        assumeFalse(state.contains("xdp: The kernel refuses"), () -> "skipped: " + state);
    }

    private static List<String> wrapper(int number) throws IOException, InterruptedException {
        Path pins = folder.resolve("bpf");
        if (Files.notExists(pins)) {
            Files.createDirectory(pins);
            mount("mount", "-t", "bpf", "bpf", pins.toString());
        }
        String drop = number == REFUSED ? "setpriv --bounding-set=-bpf,-perfmon,-sys_admin " : "";
        return List.of(
                "unshare", "--mount", "--propagation", "private", "sh", "-c", MOUNT + drop + "\"$@\"", pins.toString());
    }

    private static void mount(String... command) throws IOException, InterruptedException {
        ProgramRun run = ProgramRun.of(folder, List.of(command));
        if (run.status() != 0) {
            throw new IOException(run.toString());
        }
    }

    @AfterAll
    static void unmount() throws Exception {
        Path pins = folder.resolve("bpf");
        if (Files.exists(pins)) {
            mount("umount", "--lazy", pins.toString());
        }
    }

    private static String way(int number) throws IOException {
        return lab.node(number).shell("carousel:maglev way 10.9.1.5:51000 " + ADDRESS + ":80");
    }

    @Test
    void whereTheKernelRefusesTheOtherPlaneForwards() throws Exception {
        String state = lab.node(REFUSED).shell("carousel:maglev");
        assertTrue(
                state.contains(
                        "xdp: The kernel refuses the balancer's program, Operation not permitted (1): run the node as root"),
                state);
        MaglevLab.route(REFUSED);
        assertTrue(MaglevLab.answer(ADDRESS).startsWith("b"));
        assertTrue(way(REFUSED).contains("decided by tun"), way(REFUSED));
        MaglevLab.route(1, 2, 3);
    }

    @Test
    void noPacketIsLostWhileTheNodeIsKilledAndItsBundlesAreUpdated() throws Exception {
        MaglevLab.route(1);
        try (LongDownloads downloads = new LongDownloads(50);
                Datagrams datagrams = new Datagrams(folder)) {
            downloads.assertAllGoOn("the node runs");
            datagrams.assertNoneIsLost("the node runs");
            assertTrue(way(1).contains("decided by xdp"), way(1));
            lab.node(1).kill();
            downloads.assertAllGoOn("the node is dead");
            datagrams.assertNoneIsLost("the node is dead");
            lab.node(1).restart();
            lab.awaitBalancers(1, 2, 3);
            downloads.assertAllGoOn("the node is back");
            datagrams.assertNoneIsLost("the node is back");

            LoadBundle.deploy(lab.node(1));
            NodeBundles bundles = new NodeBundles(lab.node(1));
            for (String name : List.of("carousel.service.maglev.xdp", "carousel.service.maglev")) {
                Path jar = lab.bundle(name);
                Path newer = BundleVariant.of(jar, name, "0.1.1", folder.resolve(name + ".jar"));
                bundles.take(List.of("update " + name + " " + newer, "update " + name + " " + jar));
                lab.awaitBalancers(1, 2, 3);
                downloads.assertAllGoOn(name + " was updated");
                datagrams.assertNoneIsLost(name + " was updated");
            }
        }
        MaglevLab.route(1, 2, 3);
    }
}
