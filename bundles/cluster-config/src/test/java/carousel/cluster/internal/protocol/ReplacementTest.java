package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.Failures;
import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.Backup;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Origin;
import carousel.cluster.internal.store.Revision;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replaces one machine, or all of them from a backup. */
class ReplacementTest {
    private static final Bytes NEW_KEY = Bytes.of("new key");

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void replacementKeepsTheFileWhereverItsInitiatorIsKilled(int size) throws ClusterException {
        for (int step = 0; ; step++) {
            SimulatedCluster cluster = new SimulatedCluster(size, step);
            Revision before = cluster.newest();
            Machine member = cluster.node(1);
            cluster.machines.remove(2);
            AtomicInteger left = new AtomicInteger(step);
            cluster.atStep = () -> member.isUp &= left.getAndDecrement() != 0;
            boolean isReplaced = SimulatedCluster.attempt(() -> cluster.replace(member, "n2"));
            cluster.atStep = () -> {};
            if (!isReplaced) {
                assertFalse(member.isUp);
                member.boot();
                // The first repetition may only finish the interrupted change.
                if (!SimulatedCluster.attempt(() -> cluster.replace(member, "n2"))) {
                    cluster.replace(member, "n2");
                }
            }
            Revision result = cluster.healAndCheck();
            assertEquals(before.text(), result.text());
            assertEquals(before.voterIds(), result.voterIds());
            assertFalse(result.trusts("n2"));
            if (isReplaced) {
                return;
            }
        }
    }

    @Test
    void survivorOfTwoKeepsAChangeThatTheLostNodeHadConfirmed() throws ClusterException {
        SimulatedCluster cluster = new SimulatedCluster(2, 1);
        Machine survivor = cluster.node(1);
        cluster.inFlight = () -> {
            if (survivor.participant.state().vote().accepted() != null) {
                survivor.partition = 1;
            }
        };
        Revision confirmed = cluster.node(2).change(setToken(7000));
        cluster.inFlight = () -> {};
        cluster.machines.remove(2);
        survivor.partition = 0;
        Failures.expect("try again", () -> cluster.replace(survivor, "n2"));
        cluster.replace(survivor, "n2");
        assertEquals(confirmed.text(), cluster.healAndCheck().text());
    }

    @Test
    void rejectsARunningNodeAnotherAddressAndAMinority() throws ClusterException {
        SimulatedCluster cluster = new SimulatedCluster(3, 1);
        Machine first = cluster.node(1);
        Revision before = cluster.newest();
        Failures.expect("still running", () -> cluster.replace(first, "n2"));
        Failures.expect(
                "still running", () -> first.change(base -> Edits.replace(base, "n2", List.of(), "new", Set.of(1))));
        Failures.expect("add --replace", () -> cluster.join(first, "n2"));
        Failures.expect("The nodes are n1, n2, n3", () -> cluster.replace(first, "n4"));
        Failures.expect(
                "needs its address n2-a,n2-b", () -> Edits.replace(before, "n2", List.of("x", "y"), "new", Set.of()));
        cluster.node(2).isUp = false;
        cluster.node(3).isUp = false;
        Failures.expect("needs 2 of the 3", () -> cluster.replace(first, "n2"));
        assertEquals(before, cluster.healAndCheck());
    }

    @Test
    void replacedMachineStopsIfItReturns() throws ClusterException {
        SimulatedCluster cluster = new SimulatedCluster(3, 1);
        Machine old = cluster.node(3);
        old.isUp = false;
        cluster.replace(cluster.node(1), "n3");
        old.boot();
        Failures.expect("was removed", old::recover);
        assertTrue(old.host.isStopped);
    }

    @Test
    void rebuildsAllMachinesFromABackup(@TempDir Path directory) throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(3, 1);
        cluster.node(1).change(base -> Edits.remove(base, List.of("n3"), 1));
        cluster.join(cluster.node(1), "unfinished");
        Revision saved = cluster.newest();
        Path file = directory.resolve("backup");
        Backup.of(
                        Origin.now("n1", "root", "backup"),
                        saved,
                        false,
                        cluster.node(1).participant.history(),
                        null)
                .save(file, false);
        cluster.machines.clear();

        Backup backup = Backup.load(file);
        assertEquals(saved.sequence() - 1, backup.earlier().size());
        assertEquals(saved.origin(), backup.current().origin());
        Revision restored = Edits.restore(backup.current(), List.of("n1=x,y"), "n2", "founder", saved.port());
        cluster.install(2, Restoration.withNewKey(restored, NEW_KEY).revision());
        assertEquals(
                new ConfiguredVotes(3, 2, 1, 0),
                ConfiguredVotes.of(cluster.newest().text(), cluster.node(2).host.ring()));
        cluster.replace(cluster.node(2), "n1");
        cluster.replace(cluster.node(2), "unfinished");
        Revision result = cluster.healAndCheck();
        assertEquals(List.of(1, 2, 4), result.voterIds());
        assertEquals(Map.of(0, "x", 1, "y"), result.node(1).addresses());
        assertEquals(NEW_KEY, result.key());
        cluster.node(1).change(setToken(1));

        Failures.expect("one address for each link", () -> Edits.restore(saved, List.of("n1=x"), "n1", "new", 1));
        Failures.expect("Two nodes", () -> Edits.restore(saved, List.of("n1=n2-a,y"), "n1", "new", 1));
        Failures.expect("no node \"n3\"", () -> Edits.restore(saved, List.of(), "n3", "new", 1));
    }

    @Test
    void oldMachineNeitherFetchesTheNewKeyNorDisturbsTheRestoredCluster() throws ClusterException {
        SimulatedCluster cluster = new SimulatedCluster(3, 1);
        Revision saved = cluster.newest();
        cluster.node(1).change(cluster.rotateKey());
        cluster.node(1).change(setToken(1));
        Machine old = cluster.node(3);
        old.isUp = false;
        cluster.machines.keySet().removeAll(List.of(1, 2));
        cluster.history.clear();
        Revision restored = Edits.restore(saved, List.of(), "n1", "founder", saved.port());
        cluster.install(1, Restoration.withNewKey(restored, NEW_KEY).revision());
        cluster.replace(cluster.node(1), "n2");
        cluster.recoverAll();
        Revision before = cluster.newest();
        old.boot();
        cluster.recoverAll();
        assertFalse(old.files.containsValue(NEW_KEY));
        cluster.node(1).assertHas(before);
    }

    @Test
    void restoreMakesTheRingUseTheNewKeyOrWarns() throws Exception {
        Revision saved = new SimulatedCluster(1, 1).newest();
        assertEquals(
                saved.text(), Restoration.withNewKey(saved, NEW_KEY).revision().text());
        ConfigText plain = saved.text().without("totem", "crypto_cipher").with("totem", "crypto_hash", "none");
        assertEquals(
                plain.with("totem", "crypto_hash", "sha256"),
                Restoration.withNewKey(saved.with(plain), NEW_KEY).revision().text());
        ConfigText udpu = plain.with("totem", "transport", "udpu");
        Restoration unprotected = Restoration.withNewKey(saved.with(udpu), NEW_KEY);
        assertEquals(udpu, unprotected.revision().text());
        assertTrue(unprotected.notices().toString().contains("can still join"));
        ConfigText satellites = ConfigText.parse(Bytes.of("satellites {\nsatellite {\nnodeid: 9\n}\n}\n"));
        assertTrue(Restoration.withNewKey(saved.with(satellites), NEW_KEY)
                .notices()
                .toString()
                .contains("Replace the satellites' join secret"));
    }

    @Test
    void backupOmitsTheKey(@TempDir Path directory) throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(2, 1);
        Path file = directory.resolve("backup");
        Backup.of(
                        Origin.UNKNOWN,
                        cluster.newest(),
                        false,
                        cluster.node(1).participant.history(),
                        null)
                .save(file, false);

        String key = new String(cluster.newest().key().array(), ISO_8859_1);
        assertFalse(Files.readString(file, ISO_8859_1).contains(key));
        Revision restored = Edits.restore(Backup.load(file).current(), List.of(), "n1", "founder", 1);
        Failures.expect("without --keep-key", () -> Restoration.withSavedKey(restored));
    }

    @Test
    void earlierBackupRestoresWithItsKeyOrANewOne(@TempDir Path directory) throws Exception {
        Revision saved = new SimulatedCluster(1, 1).newest();
        Path file = directory.resolve("backup");
        new Backup(Origin.UNKNOWN, saved, false, List.of(), null).save(file, false);

        Revision restored = Edits.restore(Backup.load(file).current(), List.of(), "n1", "founder", 1);
        assertEquals(saved.key(), Restoration.withSavedKey(restored).revision().key());
        assertEquals(
                NEW_KEY, Restoration.withNewKey(restored, NEW_KEY).revision().key());
    }

    @Test
    void backupIsPrivateAndReplacesOnlyABackup(@TempDir Path directory) throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(1, 1);
        Backup backup = Backup.of(
                Origin.UNKNOWN,
                cluster.newest(),
                false,
                cluster.node(1).participant.history(),
                null);
        Path file = Files.writeString(directory.resolve("file"), "notes");
        Failures.expect("is not a backup", () -> backup.save(file, false));
        assertEquals("notes", Files.readString(file));
        Failures.expect("not a regular file", () -> backup.save(directory, true));
        backup.save(file, true);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        backup.save(file, false);
        assertEquals(PosixFilePermissions.fromString("rw-------"), Files.getPosixFilePermissions(file));
        byte[] content = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(content, content.length - 1));
        Failures.expect("not an intact file", () -> Backup.load(file));
    }
}
