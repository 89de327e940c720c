package carousel.service.nozzle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.os.VirtualInterfaces;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.itest.doubles.FakeNode;
import carousel.itest.doubles.KeyOnlyConfiguration;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that set up the interface, and the routing of frames. */
class NozzleServiceTest {
    @TempDir
    Path directory;

    private final List<String> done = new ArrayList<>();
    private final BlockingQueue<String> frames = new LinkedBlockingQueue<>();
    private final List<Device> devices = new ArrayList<>();
    private @Nullable ChannelListener others;
    private @Nullable String failure;
    private boolean isNameTaken;
    private final NozzleService service = new NozzleService(this::open, this::run, Runnable::run);

    private VirtualInterfaces.VirtualInterface open(String name) throws IOException {
        done.add("open " + name);
        if (isNameTaken || devices.stream().anyMatch(Device::isInUse)) {
            throw new IOException("Device or resource busy");
        }
        Device device = new Device();
        devices.add(device);
        return device;
    }

    private void run(List<String> command) throws IOException {
        String line = String.join(" ", command).replace(directory.toString(), "");
        done.add(line);
        if (failure != null && line.contains(failure)) {
            throw new IOException("status 2 No.");
        }
    }

    /** An interface whose frames the test supplies. */
    private static final class Device implements VirtualInterfaces.VirtualInterface {
        final BlockingQueue<byte[]> fromKernel = new LinkedBlockingQueue<>();
        final List<String> toKernel = new ArrayList<>();
        private volatile boolean isClosed;

        final CompletableFuture<Thread> reader = new CompletableFuture<>();

        /** The kernel keeps a closed interface until its reader has left poll(2). */
        boolean isInUse() {
            return reader.isDone() && reader.join().isAlive();
        }

        @Override
        public void await() {
            reader.complete(Thread.currentThread());
            while (fromKernel.isEmpty() && !isClosed) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        }

        @Override
        public boolean read(ByteBuffer frame) throws IOException {
            if (isClosed) {
                throw new IOException("closed");
            }
            byte[] next = fromKernel.poll();
            if (next != null) {
                frame.put(next);
            }
            return next != null;
        }

        @Override
        public boolean write(ByteBuffer frame) {
            return toKernel.add(hex(frame));
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private static String hex(ByteBuffer frame) {
        byte[] bytes = new byte[frame.remaining()];
        frame.get(frame.position(), bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private final class Node extends FakeNode {
        Node(ClusterConfiguration configuration) {
            super(3, configuration);
        }

        @Override
        public Channel openChannel(int number, ChannelListener listener) {
            assertEquals(1, number);
            others = listener;
            return new Channel() {
                @Override
                public void broadcast(ByteBuffer message) {
                    frames.add("all " + hex(message));
                }

                @Override
                public void unicast(int hostId, ByteBuffer message) {
                    frames.add(hostId + " " + hex(message));
                }

                @Override
                public void close() {
                    others = null;
                }
            };
        }
    }

    private ClusterConfiguration file(String... keys) {
        Map<String, String> section = new java.util.TreeMap<>();
        for (int i = 0; i < keys.length; i += 2) {
            section.put("nozzle." + keys[i], keys[i + 1]);
        }
        return KeyOnlyConfiguration.of(directory.resolve("corosync.conf"), section);
    }

    private ClusterConfiguration usual() {
        return file("name", "noz0", "ipaddr", "10.9.0.0", "ipprefix", "24");
    }

    private void reload(ClusterConfiguration next) {
        service.configurationReread(KeyOnlyConfiguration.reload(usual(), next));
    }

    @BeforeEach
    void scripts() throws IOException {
        for (String stage : List.of("pre-up", "up", "down", "post-down")) {
            Path script = directory.resolve("updown.d").resolve(stage + ".d").resolve("noz0");
            Files.createDirectories(script.getParent());
            Files.createFile(script);
        }
    }

    @AfterEach
    void stopReader() {
        service.detach();
    }

    @Test
    void runsScriptsAroundSetupAndTeardown() {
        service.attach(new Node(usual()));
        assertEquals(
                List.of(
                        "open noz0",
                        "ip link set dev noz0 address 54:54:01:00:00:03",
                        "ip address add 10.9.0.3/24 dev noz0",
                        "/updown.d/pre-up.d/noz0",
                        "ip link set dev noz0 up",
                        "/updown.d/up.d/noz0"),
                done);
        done.clear();
        service.detach();
        assertEquals(List.of("/updown.d/down.d/noz0", "/updown.d/post-down.d/noz0"), done);
        assertTrue(devices.get(0).isClosed);
        assertEquals(null, others);
    }

    @Test
    void submitsNoTaskUntilAnInterfaceIsConfigured() {
        List<Runnable> tasks = new ArrayList<>();
        new NozzleService(this::open, this::run, tasks::add).attach(new Node(file()));
        assertEquals(List.of(), tasks);

        service.attach(new Node(file()));
        reload(usual());
        assertTrue(done.contains("open noz0"), done.toString());
    }

    @Test
    void reloadRenamesAndRemovesInterface() {
        service.attach(new Node(usual()));
        done.clear();
        reload(usual());
        assertEquals(List.of(), done);
        reload(file("name", "noz1", "ipaddr", "fd00::", "ipprefix", "64"));
        assertTrue(devices.get(0).isClosed);
        assertTrue(done.contains("open noz1"), done.toString());
        assertTrue(done.contains("ip address add fd00::3/64 dev noz1 nodad"), done.toString());
        reload(file());
        assertTrue(devices.get(1).isClosed);
    }

    @Test
    void invalidSectionChangesNothing() {
        service.attach(new Node(usual()));
        reload(file("name", "noz1", "ipaddr", "10.9.0.0", "ipprefix", "31"));
        assertFalse(devices.get(0).isClosed);
        assertEquals(1, devices.size());
    }

    @Test
    void retriesFailedSetupOnReload() {
        failure = "address add";
        service.attach(new Node(usual()));
        assertTrue(devices.get(0).isClosed);
        failure = null;
        reload(usual());
        assertFalse(devices.get(1).isClosed);
    }

    @Test
    @Timeout(60)
    void reloadWaitsForTheReaderOfThePreviousInterface() throws Exception {
        service.attach(new Node(usual()));
        devices.get(0).reader.get();
        reload(file("name", "noz0", "ipaddr", "10.8.0.0", "ipprefix", "24"));
        assertTrue(done.contains("ip address add 10.8.0.3/24 dev noz0"), done.toString());
    }

    @Test
    void failedCreationIsRetriedWithBackoff() {
        isNameTaken = true;
        Node node = new Node(usual());
        service.attach(node);
        for (long delayMillis : new long[] {100, 200, 400, 800, 1600, 3200, 6400, 12_800, 25_600, 30_000, 30_000}) {
            done.clear();
            node.loop.advanceMillis(delayMillis - 1);
            assertEquals(List.of(), done);
            node.loop.advanceMillis(1);
            assertEquals(List.of("open noz0"), done);
        }
        isNameTaken = false;
        node.loop.advanceMillis(30_000);
        assertTrue(done.contains("ip link set dev noz0 up"), done.toString());
        assertEquals(0, node.loop.runningTimers());
    }

    @Test
    void retriesEndWithTheSectionAndWithTheNode() {
        isNameTaken = true;
        Node node = new Node(usual());
        service.attach(node);
        reload(file());
        node.loop.advanceMillis(60_000);
        reload(usual());
        service.detach();
        node.loop.advanceMillis(60_000);
        assertEquals(List.of("open noz0", "open noz0"), done);
    }

    @Test
    @Timeout(60)
    void reloadRecreatesAnInterfaceThatHasFailed() throws Exception {
        service.attach(new Node(usual()));
        Thread reader = devices.get(0).reader.get();
        devices.get(0).close();
        reader.join();
        reload(usual());
        assertEquals(2, devices.size());
    }

    @Test
    void routesFramesByHardwareAddress() throws InterruptedException {
        Node node = new Node(usual());
        service.attach(node);
        String toNode258 = "5454010001025454010000030800aabb";
        String toAll = "ffffffffffff5454010000030806ccdd";
        Device device = devices.get(0);
        device.fromKernel.add(HexFormat.of().parseHex(toNode258));
        device.fromKernel.add(HexFormat.of().parseHex("5454"));
        device.fromKernel.add(HexFormat.of().parseHex(toAll));
        for (String expected : List.of("258 " + toNode258, "all " + toAll)) {
            assertEquals(expected, next(node));
        }
        ChannelListener incoming = others;
        assertNotNull(incoming);
        incoming.received(1, ByteBuffer.wrap(HexFormat.of().parseHex(toAll)));
        assertEquals(List.of(toAll), device.toKernel);
        service.detach();
    }

    /** The interface's thread hands frames to the loop. */
    private @Nullable String next(FakeNode node) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (frames.isEmpty() && System.nanoTime() - end < 0) {
            node.loop.run();
            Thread.onSpinWait();
        }
        return frames.poll();
    }
}
