package carousel.blocks.internal.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.common.file.DescriptorShortageException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class WaitingDirectoryTest {
    @TempDir
    Path path;

    /** For each call of the listener, whether it reported a full disk. */
    private final List<Boolean> reports = new ArrayList<>();

    private int failuresLeft;

    /** Returns a directory whose writes store one byte and then fail, like those that reach the end of a disk. */
    private Directory filling(String error) {
        Directory local = new LocalDirectory(path);
        WaitingDirectory waiting = new WaitingDirectory(
                (Directory) Proxy.newProxyInstance(
                        Directory.class.getClassLoader(),
                        new Class<?>[] {Directory.class},
                        (proxy, method, arguments) -> {
                            Object result = method.invoke(local, arguments);
                            return result instanceof Directory.WritableFile file ? failing(file, error) : result;
                        }),
                Duration.ZERO);
        waiting.setSpaceListener(problem -> reports.add(problem != null));
        return waiting;
    }

    private Directory.WritableFile failing(Directory.WritableFile file, String error) {
        return new Directory.WritableFile() {
            @Override
            public void write(long offset, ByteBuffer bytes) throws IOException {
                if (failuresLeft-- > 0) {
                    file.write(offset, ByteBuffer.wrap(new byte[] {bytes.get()}));
                    throw new IOException(error);
                }
                file.write(offset, bytes);
            }

            @Override
            public void truncate(long length) throws IOException {
                file.truncate(length);
            }

            @Override
            public void sync() throws IOException {
                throw new IOException(error);
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    @Test
    void repeatsAWriteUntilThereIsSpaceButNeverASync() throws IOException {
        failuresLeft = 3;
        try (Directory.WritableFile file = filling("No space left on device").write("file")) {
            file.write(0, ByteBuffer.wrap(new byte[] {1, 2, 3}));
            assertThrows(IOException.class, file::sync);
        }
        assertArrayEquals(new byte[] {1, 2, 3}, Files.readAllBytes(path.resolve("file")));
        assertEquals(List.of(true, false), reports);
    }

    /** Returns a directory on which the next calls fail before they reach the file system. */
    private Directory failingWith(IOException failure) {
        Directory local = new LocalDirectory(path);
        WaitingDirectory waiting = new WaitingDirectory(
                (Directory) Proxy.newProxyInstance(
                        Directory.class.getClassLoader(),
                        new Class<?>[] {Directory.class},
                        (proxy, method, arguments) -> {
                            if (!List.of("toString", "isFull").contains(method.getName()) && failuresLeft-- > 0) {
                                throw failure;
                            }
                            return method.invoke(local, arguments);
                        }),
                Duration.ZERO);
        waiting.setSpaceListener(problem -> reports.add(problem != null));
        return waiting;
    }

    @Test
    void repeatsEveryOpenDuringAShortageOfDescriptorsAndReportsOnlyALongOne() throws Throwable {
        try (Directory directory = failingWith(new DescriptorShortageException(new IOException("EMFILE")))) {
            List<Executable> operations = List.of(
                    directory::tryLock,
                    () -> directory.write("file").close(),
                    () -> directory.read("file").close(),
                    directory::list,
                    directory::sync,
                    () -> directory.copyToSubdirectory(Set.of("file")));
            for (Executable operation : operations) {
                failuresLeft = WaitingDirectory.UNREPORTED_OPEN_ATTEMPTS;
                operation.execute();
            }
            assertEquals(List.of(), reports);
            failuresLeft = WaitingDirectory.UNREPORTED_OPEN_ATTEMPTS + 1;
            directory.sync();
            assertEquals(List.of(true, false), reports);
        }
    }

    @Test
    void neverRepeatsAFailedSyncOfTheDirectory() {
        failuresLeft = 1;
        assertThrows(IOException.class, failingWith(new IOException("No space left on device"))::sync);
    }

    @Test
    void failsAtOtherErrorsAndWhenTheMemberCloses() throws IOException {
        failuresLeft = Integer.MAX_VALUE;
        try (Directory.WritableFile file = filling("Input/output error").write("file")) {
            assertThrows(IOException.class, () -> file.write(0, ByteBuffer.allocate(3)));
        }
        assertEquals(List.of(), reports);
        Directory full = filling("No space left on device");
        full.setSpaceListener(problem -> full.stopWaiting());
        try (Directory.WritableFile file = full.write("file")) {
            assertThrows(IOException.class, () -> file.write(0, ByteBuffer.allocate(3)));
        }
    }
}
