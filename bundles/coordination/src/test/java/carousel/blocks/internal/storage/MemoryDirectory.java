package carousel.blocks.internal.storage;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A directory that can fail at a chosen operation and lose power. It gives only the guarantees of POSIX: unsynced bytes
 * and unsynced changes of names survive independently of each other.
 */
final class MemoryDirectory implements Directory {
    private static final int BLOCK_BYTES = 8;

    private final Map<String, Inode> names = new TreeMap<>();
    private final Map<String, Inode> durableNames = new TreeMap<>();
    private final List<Consumer<Map<String, Inode>>> unsyncedNameChanges = new ArrayList<>();
    private int operationsUntilFailure = Integer.MAX_VALUE;
    private boolean failsOnce;
    private int syncs;
    private int openFiles;

    private static final class Inode {
        byte[] cached = new byte[0];
        byte[] durable = new byte[0];
    }

    static MemoryDirectory of(Map<String, byte[]> files) {
        MemoryDirectory directory = new MemoryDirectory();
        files.forEach((name, bytes) -> {
            Inode inode = new Inode();
            inode.cached = bytes.clone();
            inode.durable = bytes.clone();
            directory.names.put(name, inode);
        });
        directory.durableNames.putAll(directory.names);
        return directory;
    }

    /** Lets a number of changes succeed and all later ones fail, as if the process had stopped there. */
    void stopAfter(int operations) {
        operationsUntilFailure = operations;
        failsOnce = false;
    }

    /** Lets a number of changes succeed, and only the next one fail. */
    void failOnceAfter(int operations) {
        operationsUntilFailure = operations;
        failsOnce = true;
    }

    int syncs() {
        return syncs;
    }

    int openFiles() {
        return openFiles;
    }

    /** Returns what a reader would see now. */
    Map<String, byte[]> files() {
        Map<String, byte[]> files = new TreeMap<>();
        names.forEach((name, inode) -> files.put(name, inode.cached.clone()));
        return files;
    }

    /** Returns one of the states that the disk can be in if power fails now. */
    MemoryDirectory afterPowerLoss(Random random) {
        Map<String, Inode> surviving = new TreeMap<>(durableNames);
        unsyncedNameChanges.stream().filter(change -> random.nextBoolean()).forEach(change -> change.accept(surviving));
        Map<String, byte[]> files = new TreeMap<>();
        surviving.forEach((name, inode) -> files.put(name, survivingBytes(inode, random)));
        return of(files);
    }

    private static byte[] survivingBytes(Inode inode, Random random) {
        int shorter = Math.min(inode.cached.length, inode.durable.length);
        int longer = Math.max(inode.cached.length, inode.durable.length);
        byte[] bytes =
                Arrays.copyOf(inode.durable, random.nextBoolean() ? longer : random.nextInt(shorter, longer + 1));
        double writtenShare = new double[] {0, 0.5, 0.9, 1}[random.nextInt(4)];
        int common = Math.min(bytes.length, inode.cached.length);
        for (int offset = 0; offset < common; offset += BLOCK_BYTES) {
            if (random.nextDouble() < writtenShare) {
                System.arraycopy(inode.cached, offset, bytes, offset, Math.min(BLOCK_BYTES, common - offset));
            }
        }
        return bytes;
    }

    private void beginOperation() throws IOException {
        if (operationsUntilFailure-- <= 0) {
            if (failsOnce) {
                operationsUntilFailure = Integer.MAX_VALUE;
            }
            throw new IOException("No space left on device");
        }
    }

    private void changeNames(Consumer<Map<String, Inode>> change) throws IOException {
        beginOperation();
        change.accept(names);
        unsyncedNameChanges.add(change);
    }

    private Inode inode(String name) throws IOException {
        Inode inode = names.get(name);
        if (inode == null) {
            throw new NoSuchFileException(name);
        }
        return inode;
    }

    @Override
    public boolean tryLock() {
        return true;
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.keySet());
    }

    @Override
    public long length(String name) throws IOException {
        return inode(name).cached.length;
    }

    @Override
    public InputStream read(String name) throws IOException {
        return new ByteArrayInputStream(inode(name).cached);
    }

    @Override
    public WritableFile write(String name) throws IOException {
        if (!names.containsKey(name)) {
            Inode created = new Inode();
            changeNames(map -> map.put(name, created));
        }
        Inode inode = inode(name);
        openFiles++;
        return new WritableFile() {
            @Override
            public void write(long offset, ByteBuffer bytes) throws IOException {
                // Two halves, so that a failure can interrupt a write.
                int half = bytes.remaining() / 2;
                writePart((int) offset, bytes, half);
                writePart((int) offset + half, bytes, bytes.remaining());
            }

            private void writePart(int offset, ByteBuffer bytes, int length) throws IOException {
                beginOperation();
                inode.cached = Arrays.copyOf(inode.cached, Math.max(inode.cached.length, offset + length));
                bytes.get(inode.cached, offset, length);
            }

            @Override
            public void truncate(long length) throws IOException {
                beginOperation();
                inode.cached = Arrays.copyOf(inode.cached, (int) Math.min(length, inode.cached.length));
            }

            @Override
            public void sync() throws IOException {
                beginOperation();
                syncs++;
                inode.durable = inode.cached.clone();
            }

            @Override
            public void close() {
                openFiles--;
            }
        };
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Inode inode = inode(from);
        changeNames(map -> {
            map.remove(from);
            map.put(to, inode);
        });
    }

    @Override
    public void delete(String name) throws IOException {
        changeNames(map -> map.remove(name));
    }

    @Override
    public void sync() throws IOException {
        beginOperation();
        syncs++;
        durableNames.clear();
        durableNames.putAll(names);
        unsyncedNameChanges.clear();
    }

    @Override
    public String copyToSubdirectory(Set<String> copied) throws IOException {
        throw new IOException("This directory has no subdirectories");
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return "/data";
    }
}
