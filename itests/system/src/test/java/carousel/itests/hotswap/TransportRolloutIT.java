package carousel.itests.hotswap;

import static carousel.itests.hotswap.AdministeredRing.assertFinds;
import static carousel.itests.hotswap.AdministeredRing.awaitInUse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.ShellConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes whose only link needs a transport that {@code carousel deploy} has installed. */
@Alone
class TransportRolloutIT {
    private static final String BUNDLE = "example.quick";

    @TempDir
    Path directory;

    private NamespaceRing ring;

    @AfterEach
    void stop() throws Exception {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    void clusterStartsColdWithADeployedTransportAndUpdatesIt() throws Exception {
        ring = AdministeredRing.start(directory, 0, "adaptive");
        awaitRing();
        deploy(ProviderFault.NONE, "1.0.0");
        restartWithTheTransport();
        String before = ring.node(2).shell("ring | grep ^Ring");

        IOException rejection = assertThrows(IOException.class, () -> deploy(ProviderFault.WRONG_FORMAT, "2.0.0"));
        assertFinds("(?s)did not bring back link.*the change was rolled back[.]", rejection.toString());
        awaitInUse(ring.node(1), BUNDLE, "1.0.0");
        deploy(ProviderFault.BLOCKS_LATER, "3.0.0");
        awaitInUse(ring.node(1), BUNDLE, "3.0.0");
        awaitInUse(ring.node(2), BUNDLE, "3.0.0");
        rejection = assertThrows(IOException.class, () -> ring.node(2).shell("undeploy " + BUNDLE));
        assertFinds("(?s)would lose its last link to node 2.*would lose its last link to node 1", rejection.toString());
        assertEquals(before, ring.node(2).shell("ring | grep ^Ring"), ring.log(1));

        blockedLoopIsLogged();
        try (ShellConnection shell = new ShellConnection(ring.node(1).state())) {
            assertEquals(
                    new ShellConnection.Result(
                            0, "", "Warning: The node loses its last link to node 2, and can leave the ring.\n"),
                    shell.execute("bundle:stop " + BUNDLE));
        }
    }

    private void restartWithTheTransport() throws Exception {
        for (int id = 1; id <= 2; id++) {
            assertEquals(0, ring.node(id).stop());
            Path file = ring.configuration(id);
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replaceFirst("totem \\{\n", "$0interface {\nlinknumber: 0\nknet_transport: quick\n}\n"));
        }
        List<String> check = new ArrayList<>(ring.cluster().inside(1));
        check.addAll(List.of(
                System.getProperty("full.dir") + "/bin/carousel",
                "check",
                "--state",
                ring.node(1).state().toString()));
        ProgramRun checked = ProgramRun.of(directory, check);
        assertEquals(0, checked.status(), checked::errors);
        ring.start(List.of(1, 2));
        awaitRing();
    }

    private void blockedLoopIsLogged() throws Exception {
        Path trigger = Files.createFile(ProviderFault.trigger(directory));
        Await.untilAsserted(
                "the log names the bundle and the call",
                () -> assertFinds(
                        "(?s)event loop is blocked in the bundle example.quick 3.0.0.*failLater", ring.log(1)));
        Files.delete(trigger);
        ring.awaitRing(1, 2);
    }

    private void awaitRing() throws Exception {
        ring.awaitRing(1, 2);
        AdministeredRing.awaitAdministration(ring, 1, 2);
    }

    private void deploy(ProviderFault fault, String version) throws IOException {
        ring.node(2).shell("deploy " + fault.write(SwapPart.TRANSPORT, BUNDLE, version, directory));
    }
}
