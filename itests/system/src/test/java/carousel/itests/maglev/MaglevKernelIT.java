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

/** Tests two balancers that use XDP, and a third whose kernel rejects the program. */
class MaglevKernelIT extends BalancerCluster {
    private static final int REFUSED = 3;

    /** Gives the node the BPF file system that all nodes share, and that outlives them. */
    private static final String MOUNT = "mount --bind \"$0\" /sys/fs/bpf && exec ";

    @BeforeAll
    static void start() throws Exception {
        start("interfaces: eth0\npersistent: yes\n", MaglevKernelIT::wrapper);
        String state = lab.node(1).shell("carousel:maglev");
        assumeFalse(state.contains("xdp: The kernel rejected"), () -> "skipped: " + state);
    }

    private static List<String> wrapper(int number) throws IOException, InterruptedException {
        Path pins = directory.resolve("bpf");
        if (Files.notExists(pins)) {
            Files.createDirectory(pins);
            mount("mount", "-t", "bpf", "bpf", pins.toString());
        }
        String drop = number == REFUSED ? "setpriv --bounding-set=-bpf,-perfmon,-sys_admin " : "";
        return List.of(
                "unshare", "--mount", "--propagation", "private", "sh", "-c", MOUNT + drop + "\"$@\"", pins.toString());
    }

    private static void mount(String... command) throws IOException, InterruptedException {
        ProgramRun run = ProgramRun.of(directory, List.of(command));
        if (run.status() != 0) {
            throw new IOException(run.toString());
        }
    }

    @AfterAll
    static void unmount() throws Exception {
        Path pins = directory.resolve("bpf");
        if (Files.exists(pins)) {
            mount("umount", "--lazy", pins.toString());
        }
    }

    private static String lookup(int number) throws IOException {
        return lab.node(number).shell("carousel:maglev lookup 10.9.1.5:51000 " + ADDRESS + ":80");
    }

    @Test
    void fallsBackToTunWhenKernelRejectsXdp() throws Exception {
        String state = lab.node(REFUSED).shell("carousel:maglev");
        assertTrue(
                state.contains(
                        "xdp: The kernel rejected the XDP program: Operation not permitted (1). Run the node as root"),
                state);
        MaglevLab.route(REFUSED);
        assertTrue(MaglevLab.answer(ADDRESS).startsWith("b"));
        assertTrue(lookup(REFUSED).contains("decided by tun"), lookup(REFUSED));
        MaglevLab.route(1, 2, 3);
    }

    @Test
    void noPacketIsLostWhileTheNodeIsKilledAndItsBundlesAreUpdated() throws Exception {
        MaglevLab.route(1);
        try (LongDownloads downloads = new LongDownloads(50);
                Datagrams datagrams = new Datagrams(directory)) {
            downloads.assertAllContinue("the node runs");
            datagrams.assertNoneIsLost("the node runs");
            assertTrue(lookup(1).contains("decided by xdp"), lookup(1));
            lab.node(1).kill();
            downloads.assertAllContinue("the node is dead");
            datagrams.assertNoneIsLost("the node is dead");
            lab.node(1).restart();
            lab.awaitBalancers(1, 2, 3);
            downloads.assertAllContinue("the node is back");
            datagrams.assertNoneIsLost("the node is back");

            LoadBundle.deploy(lab.node(1));
            NodeBundles bundles = new NodeBundles(lab.node(1));
            for (String name : List.of("carousel.service.maglev.xdp", "carousel.service.maglev")) {
                Path jar = lab.bundle(name);
                Path newer = BundleVariant.of(jar, name, "0.1.1", directory.resolve(name + ".jar"));
                bundles.take(List.of("update " + name + " " + newer, "update " + name + " " + jar));
                lab.awaitBalancers(1, 2, 3);
                downloads.assertAllContinue(name + " was updated");
                datagrams.assertNoneIsLost(name + " was updated");
            }
        }
        MaglevLab.route(1, 2, 3);
    }
}
