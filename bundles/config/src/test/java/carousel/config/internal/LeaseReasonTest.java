package carousel.config.internal;

import static carousel.config.internal.Verdicts.HOST;
import static carousel.config.internal.Verdicts.node;
import static carousel.config.internal.Verdicts.nodelist;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.Adoption;
import carousel.api.internal.config.FailureDetection;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseReasonTest {
    private static final String NODES = nodelist(node(HOST, 1, "ring0_addr: 10.0.0.1"));

    @TempDir
    Path directory;

    private ReaderFixture fixture;

    @BeforeEach
    void setUp() throws Exception {
        fixture = new ReaderFixture(directory);
    }

    private static String application(String singleton) {
        return "sam {\napplication {\nname: one\ncommand: /bin/true\nsingleton: " + singleton + "\n}\n}\n";
    }

    @ParameterizedTest
    @CsvSource({"yes, TOLERANT", "True, TOLERANT", "yse, TOLERANT", "no, COROSYNC", "OFF, COROSYNC"})
    void onlyASingletonAmongApplicationsNeedsTheLease(String value, FailureDetection expected) throws Exception {
        assertEquals(expected, FailureDetection.of(fixture.read(totem() + NODES + application(value))));
    }

    @Test
    void floatingAddressNeedsTheLeaseUnlessTheKeyDecides() throws Exception {
        String rest = NODES + "maglev {\nfloating {\nweb {\naddr: 10.0.0.9\n}\n}\n}\n";

        assertEquals(
                "tolerant, because the file has a floating address",
                FailureDetection.explain(fixture.read(totem() + rest)));
        assertEquals(
                "corosync, because totem.failure_detection selects it",
                FailureDetection.explain(fixture.read(totem("failure_detection: corosync") + rest)));
    }

    @Test
    void witnessKeepsTheLeaseForTheServersAlsoAfterAWriteToCmap() throws Exception {
        String nodes =
                nodelist(node(HOST, 1, "ring0_addr: 10.0.0.1", "witness: yes"), node("b", 2, "ring0_addr: 10.0.0.2"));
        ClusterConfiguration running = fixture.read(totem() + nodes + application("yes"));

        ClusterConfiguration next = fixture.reader()
                .change(running, null, "totem.token", CmapValue.unsigned32(5000))
                .next();

        assertEquals("tolerant, because the file has a singleton", FailureDetection.explain(next));
    }

    private void manage(Path file) throws Exception {
        Files.writeString(
                Files.createDirectories(file.resolveSibling("carousel-cluster")).resolve("state"), "");
    }

    @Test
    void adoptedNodeHasTheLeaseOnlyForItsServices() throws Exception {
        Path file = fixture.read(totem() + NODES).file();
        manage(file);
        Files.createFile(Adoption.marker(file));

        assertEquals(FailureDetection.COROSYNC, FailureDetection.of(fixture.read(totem() + NODES)));
        assertEquals(
                "tolerant, because the file has a singleton",
                FailureDetection.explain(fixture.read(totem() + NODES + application("yes"))));
    }

    @ParameterizedTest
    @CsvSource({
        // The key, the singleton, whether the node started as managed, the others' marker, and its own marker
        "token: 3000, no, false, true, true",
        "token: 3000, no, false, false, true",
        "token: 3000, no, true, true, false",
        "token: 3000, no, true, false, false",
        "token: 3000, yes, false, true, true",
        "token: 3000, yes, false, false, false",
        "failure_detection: adaptive, no, false, true, true",
        "failure_detection: adaptive, no, false, false, false"
    })
    void adoptionKeepsTheRunningMode(
            String key, String singleton, boolean wasManaged, boolean othersHaveMarker, boolean needsMarker)
            throws Exception {
        String text = totem(key) + NODES + application(singleton);
        Path file = fixture.read(text).file();
        if (wasManaged) {
            manage(file);
        }
        ClusterConfiguration running = fixture.read(text);

        assertEquals(needsMarker, Adoption.needsMarker(running, othersHaveMarker));

        manage(file);
        if (needsMarker) {
            Files.createFile(Adoption.marker(file));
        }
        assertEquals(FailureDetection.of(running), FailureDetection.of(fixture.read(text)));
    }

    @Test
    void reloadFindsThatTheNodeHasBecomeManaged() throws Exception {
        ClusterConfiguration running = fixture.read(totem() + NODES);
        Path management = Files.createDirectory(running.file().resolveSibling("carousel-cluster"));
        assertEquals(
                FailureDetection.COROSYNC,
                FailureDetection.of(fixture.reader().reread(running, null).next()));

        Files.createFile(management.resolve("state"));

        assertEquals(
                "tolerant, because the cluster is managed",
                FailureDetection.explain(fixture.reader().reread(running, null).next()));
    }
}
