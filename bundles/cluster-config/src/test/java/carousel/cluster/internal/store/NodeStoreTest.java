package carousel.cluster.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.cluster.internal.Failures;
import carousel.cluster.internal.net.AdmissionReply;
import carousel.cluster.internal.net.Tokens;
import carousel.cluster.internal.protocol.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStoreTest {
    @TempDir
    Path directory;

    private NodeStore store() {
        return new NodeStore(new LocalDisk(), directory.resolve("corosync/corosync.conf"));
    }

    private MemberState install() throws ClusterException {
        MemberState.Local local =
                new MemberState.Local(1, directory.resolve("key").toString(), Bytes.EMPTY);
        return store().install(MemberState.initial(local, new SimulatedCluster(1, 1).newest()), notice -> {});
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void writesPrivateFilesInsteadOfReadableOnes() throws Exception {
        store().disk().write(store().configuration(), Bytes.of("old"), "rw-r--r--");
        store().disk().write(directory.resolve("key"), Bytes.of("old"), "rw-r--r--");
        assertEquals(install(), store().load());
        assertEquals("rw-------", mode(store().configuration()));
        assertEquals("rw-------", mode(store().stateFile()));
        assertEquals("r--------", mode(directory.resolve("key")));
    }

    @Test
    void restoresAFileThatHasLostItsCipherButNotOneThatTurnsItOff() throws Exception {
        Revision plain = new SimulatedCluster(1, 1).newest();
        Revision encrypted = plain.with(plain.text().with("totem", "crypto_cipher", "aes256"));
        MemberState state = store().install(MemberState.initial(install().local(), encrypted), notice -> {});
        ConfigText agreed = store().readText(store().configuration());

        ConfigText omitted = agreed.without("totem", "crypto_cipher");
        store().disk().write(store().configuration(), omitted.bytes(), NodeStore.PRIVATE);
        store().keepCipher(state, notice -> {});
        assertEquals(agreed, store().readText(store().configuration()));

        ConfigText explicit = agreed.with("totem", "crypto_cipher", "none");
        store().disk().write(store().configuration(), explicit.bytes(), NodeStore.PRIVATE);
        store().keepCipher(state, notice -> {});
        assertEquals(explicit, store().readText(store().configuration()));
    }

    @Test
    void hidesExistingFilesFromOtherUsers() throws Exception {
        MemberState state = install();
        List<Path> files = List.of(store().configuration(), directory.resolve("key"), store().stateFile());
        for (Path file : files) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-r--"));
        }

        store().makePrivate(state);

        for (Path file : files) {
            assertEquals("rw-------", mode(file));
        }
        assertEquals("rwx------", mode(store().directory()));
    }

    @Test
    void backupKeepsTheAdoptionWithAndWithoutModes() throws Exception {
        Revision revision = new SimulatedCluster(1, 1).newest();
        Path file = directory.resolve("backup");
        for (Backup.Modes modes : Arrays.asList(null, new Backup.Modes(List.of("db"), List.of()))) {
            for (boolean isAdopted : List.of(true, false)) {
                store().setAdopted(isAdopted);
                new Backup(Origin.UNKNOWN, revision, store().isAdopted(), List.of(), modes).save(file, false);
                assertEquals(isAdopted, Backup.load(file).isAdopted());
                assertEquals(modes, Backup.load(file).modes());
            }
        }
    }

    @Test
    void admissionByAnEarlierReleaseIsNoAdoption() throws Exception {
        Revision revision = new SimulatedCluster(1, 1).newest();
        AdmissionReply reply = new AdmissionReply(revision, true, "");
        assertEquals(reply, ClusterCodec.decode(ClusterCodec.encode(reply), AdmissionReply::read));

        Bytes earlier = ClusterCodec.encode(out -> {
            ClusterCodec.writeOptional(out, revision);
            out.writeBoolean(false);
            ClusterCodec.writeBytes(out, Bytes.EMPTY);
            Revision.writeOrigin(out, revision);
        });
        assertFalse(ClusterCodec.decode(earlier, AdmissionReply::read).isAdopted());
    }

    @Test
    void reportsDamagedState() throws Exception {
        install();
        byte[] state = Files.readAllBytes(store().stateFile());
        state[state.length / 2]++;
        Files.write(store().stateFile(), state);
        Failures.expect("checksum is wrong", store()::load);
    }

    @Test
    void recognisesOtherManagers() throws Exception {
        install();
        Path key = directory.resolve("key");
        OtherManagers.check(store(), key);
        Path link = Files.createSymbolicLink(directory.resolve("link"), key);
        Failures.expect("symbolic link", () -> OtherManagers.check(store(), link));
        Files.writeString(store().configuration(), "#\n# Ansible managed\ntotem {\n}\n");
        Failures.expect("Another tool manages", () -> OtherManagers.check(store(), key));
        store().disk().write(directory.resolve("pve/corosync.conf"), Bytes.EMPTY, NodeStore.PRIVATE);
        Failures.expect("pvecm", () -> OtherManagers.check(store(), key));
    }

    @Test
    void validTokensAreLimited() throws Exception {
        Tokens tokens = new Tokens(store(), () -> 1_000_000);
        for (int i = 0; i < Tokens.MAX_VALID; i++) {
            tokens.issue("", Duration.ofSeconds(1));
        }
        Failures.expect("32 valid tokens", () -> tokens.issue("", Duration.ofSeconds(1)));
    }

    @Test
    void tokensKeepTheirStateAcrossRestartsAndExpire() throws Exception {
        AtomicLong nowMillis = new AtomicLong(1_000_000);
        Tokens tokens = new Tokens(store(), nowMillis::get);
        Bytes used = tokens.issue("", Duration.ofSeconds(1)).secret();
        Bytes unused = tokens.issue("", Duration.ofSeconds(1)).secret();
        tokens.use(used);
        Tokens restarted = new Tokens(store(), nowMillis::get);
        restarted.load();
        restarted.check(unused);
        Failures.expect("already been used", () -> restarted.use(used));
        nowMillis.addAndGet(1000);
        Failures.expect("expired", () -> restarted.use(unused));
        nowMillis.set(0);
        Failures.expect("expired", () -> restarted.use(unused));
    }
}
