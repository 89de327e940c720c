package carousel.blocks.internal.storage;

import static carousel.blocks.internal.storage.StoredState.OWNER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills a real tmpfs of 2 MiB. A user who cannot mount one gets the kernel's ENOSPC from /dev/full instead. */
class DiskStoreFullDiskTest {
    private static final String MOUNT_AND_RUN = "mount -t tmpfs -o size=2m tmpfs \"$0\" && exec \"$@\"";

    @Test
    void waitsForSpaceAndKeepsTheSyncedEntries(@TempDir Path volume) throws Exception {
        if (startOnTmpfs(volume, "true").waitFor() != 0) {
            fill(volume, false);
            return;
        }
        Process process = startOnTmpfs(
                volume,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                OnTmpfs.class.getName(),
                volume.toString());
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    private static Process startOnTmpfs(Path volume, String... command) throws IOException {
        List<String> line = new ArrayList<>(
                List.of("env", "unshare", "--map-root-user", "--mount", "sh", "-c", MOUNT_AND_RUN, volume.toString()));
        line.addAll(List.of(command));
        return new ProcessBuilder(line).redirectErrorStream(true).start();
    }

    static final class OnTmpfs {
        private OnTmpfs() {}

        public static void main(String[] arguments) throws IOException {
            fill(Path.of(arguments[0]), true);
        }
    }

    private static void fill(Path volume, boolean isSmall) throws IOException {
        Path directory = volume.resolve("data");
        Path otherData = Files.write(volume.resolve("other"), new byte[1 << 20]);
        Path freedData = Files.write(volume.resolve("freed"), new byte[300_000]);
        List<String> reports = new ArrayList<>();
        String entry = "x".repeat(200_000);
        AtomicInteger synced = new AtomicInteger();
        try (ReplicaStore store = DiskStore.in(directory, OWNER)) {
            // Space is freed once, so that the store continues. The second time, its owner gives up.
            store.setSpaceListener(problem -> {
                reports.add(problem == null ? "continued" : "full");
                if (problem != null && !(isSmall && freedData.toFile().delete())) {
                    store.stopWaiting();
                }
            });
            store.open();
            if (!isSmall) {
                Files.createSymbolicLink(directory.resolve("log-2"), Path.of("/dev/full"));
            }
            IOException failure = assertThrows(IOException.class, () -> {
                while (synced.get() < 100) {
                    store.append(synced.get() + 1, StoredState.bytes(List.of(entry)));
                    store.sync();
                    synced.incrementAndGet();
                }
            });
            String message = String.valueOf(failure.getMessage());
            assertTrue(message.startsWith("The data directory " + directory + " is full"), message);
        }
        assertEquals(isSmall ? List.of("full", "continued", "full") : List.of("full"), reports);
        Files.delete(otherData);
        try (ReplicaStore store = DiskStore.in(directory, OWNER)) {
            StoredState state = StoredState.open(store);
            assertTrue(synced.get() > 0 && state.entries().size() >= synced.get());
            assertTrue(state.entries().stream().allMatch(entry::equals));
            store.append(state.nextIndex(), StoredState.bytes(List.of(entry)));
            store.sync();
        }
    }
}
