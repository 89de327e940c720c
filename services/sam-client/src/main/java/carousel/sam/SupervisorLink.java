package carousel.sam;

import carousel.sam.protocol.Frame;
import carousel.sam.protocol.Frame.Kind;
import carousel.sam.protocol.FrameReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connection to the supervisor. The node can replace its supervisor while the application runs, so this class
 * reconnects automatically and resends pending requests.
 */
final class SupervisorLink implements Runnable {
    /** The file, next to the application's directory, that contains the path of the supervisor's socket. */
    private static final String ADDRESS = ".address";

    private static final long RETRY_MILLIS = 50;
    private static final long CONNECT_TIMEOUT_SECONDS = 30;

    private final Path directory;
    private final int instance;

    // All following fields are guarded by this.
    private final Map<Kind, Request> requests = new EnumMap<>(Kind.class);
    private @Nullable SocketChannel channel;
    private boolean welcome;
    private boolean abandoned;
    private boolean quorate;

    /** When the node's lease ends; null if its ring uses no leases. */
    private @Nullable LeaseEnd leaseEnd;

    /** Whether the current connection has delivered a QUORUM frame. */
    private boolean isLeaseCurrent;

    private boolean publishesKeys;
    private long intervalMillis;
    private byte[] data = {};

    /** A request that the supervisor has not acknowledged yet. At most one request of each kind is pending. */
    private static final class Request {
        private final Frame frame;
        private boolean isDone;
        private @Nullable String rejection;

        Request(Frame frame) {
            this.frame = frame;
        }
    }

    private SupervisorLink(Path directory, int instance) {
        this.directory = directory;
        this.instance = instance;
    }

    /**
     * Connects to the supervisor and waits for its welcome message.
     *
     * @param directory the application's directory
     * @throws SamException LIBRARY if the supervisor does not respond in time
     */
    static SupervisorLink open(Path directory, int instance) {
        SupervisorLink link = new SupervisorLink(directory, instance);
        Thread thread = new Thread(link, "carousel-sam");
        thread.setDaemon(true);
        thread.start();
        link.awaitWelcome();
        return link;
    }

    private synchronized void awaitWelcome() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(CONNECT_TIMEOUT_SECONDS);
        try {
            for (long left = end - System.nanoTime(); !welcome && left > 0; left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!welcome) {
            abandoned = true;
            throw new SamException(
                    SamException.LIBRARY,
                    Thread.currentThread().isInterrupted()
                            ? "The thread was interrupted while it waited for the node."
                            : "The node did not respond within " + CONNECT_TIMEOUT_SECONDS + " seconds.");
        }
    }

    @Override
    public void run() {
        while (!isAbandoned()) {
            try (SocketChannel connection = connect(directory)) {
                sendHello(connection);
                FrameReader reader = new FrameReader(connection);
                while (true) {
                    reader.fill();
                    for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                        received(connection, frame);
                    }
                }
            } catch (IOException e) {
                disconnected();
            }
            try {
                Thread.sleep(RETRY_MILLIS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private synchronized boolean isAbandoned() {
        return abandoned;
    }

    /** Opens and closes a connection, to preload the classes involved. */
    static void prepare(Path directory) {
        try {
            connect(directory).close();
        } catch (IOException e) {
            // open() reports the failure if the application needs the connection
        }
    }

    private static SocketChannel connect(Path directory) throws IOException {
        String address = Files.readString(directory.resolveSibling(ADDRESS)).strip();
        return SocketChannel.open(UnixDomainSocketAddress.of(address));
    }

    private void sendHello(SocketChannel connection) throws IOException {
        byte[] name = String.valueOf(directory.getFileName()).getBytes(StandardCharsets.UTF_8);
        ByteBuffer content = ByteBuffer.allocate(Integer.BYTES + name.length)
                .putInt(instance)
                .put(name)
                .flip();
        send(connection, new Frame(Kind.HELLO, content));
    }

    private synchronized void disconnected() {
        channel = null;
        isLeaseCurrent = false;
    }

    private synchronized void received(SocketChannel connection, Frame frame) throws IOException {
        ByteBuffer content = frame.content();
        switch (frame.kind()) {
            case WELCOME -> {
                intervalMillis = content.getLong();
                publishesKeys = content.get() != 0;
                quorate = content.get() != 0;
                if (!isLeaseCurrent) {
                    leaseEnd = null;
                }
                byte[] stored = new byte[content.remaining()];
                content.get(stored);
                data = stored;
                welcome = true;
                channel = connection;
                for (Request pending : requests.values()) {
                    send(connection, pending.frame);
                }
                notifyAll();
            }
            case DONE -> {
                Kind acknowledged = frame.acknowledgedKind();
                Request request = acknowledged == null ? null : requests.remove(acknowledged);
                if (request != null) {
                    request.isDone = true;
                    notifyAll();
                }
            }
            case NOT_STORED -> {
                Request request = requests.remove(Kind.STORE);
                if (request != null) {
                    request.rejection = StandardCharsets.UTF_8.decode(content).toString();
                    request.isDone = true;
                    notifyAll();
                }
            }
            case QUORUM -> {
                quorate = content.get() != 0;
                leaseEnd = content.remaining() < Long.BYTES
                        ? null
                        : LeaseEnd.at(content.getLong(), LeaseEnd.Clocks.SYSTEM);
                isLeaseCurrent = true;
            }
            default -> throw new IOException("the supervisor sent an unexpected frame: " + frame.kind());
        }
    }

    private static void send(SocketChannel connection, Frame frame) throws IOException {
        ByteBuffer bytes = frame.encode();
        while (bytes.hasRemaining()) {
            connection.write(bytes);
        }
    }

    /** Sends a frame if connected, and otherwise drops it. The reader thread handles a broken connection. */
    private synchronized void send(Frame frame) {
        SocketChannel connection = channel;
        if (connection != null) {
            try {
                send(connection, frame);
            } catch (IOException e) {
                channel = null;
            }
        }
    }

    /** Sends a request without waiting. It is resent after each reconnection until it is acknowledged. */
    private synchronized Request submit(Frame frame) {
        Request request = new Request(frame);
        requests.put(frame.kind(), request);
        send(frame);
        return request;
    }

    /**
     * Sends a request and waits for the acknowledgement. An interrupt ends the wait, but does not cancel the request.
     */
    private synchronized void submitAndWait(Frame frame) throws InterruptedException {
        Request request = submit(frame);
        while (!request.isDone) {
            wait();
        }
        if (request.rejection != null) {
            throw new SamException(SamException.TOO_BIG, request.rejection);
        }
    }

    void start() throws InterruptedException {
        try {
            submitAndWait(Frame.of(Kind.START));
        } catch (InterruptedException e) {
            submit(Frame.of(Kind.STOP)); // cancel the start request, because no heartbeats would follow it
            throw e;
        }
    }

    void stop() throws InterruptedException {
        submitAndWait(Frame.of(Kind.STOP));
    }

    synchronized void store(byte[] newData) throws InterruptedException {
        while (requests.containsKey(Kind.STORE)) {
            wait(); // The response to an interrupted call must not count for this one.
        }
        submitAndWait(Frame.of(Kind.STORE, newData));
        data = newData;
    }

    void beat() {
        send(Frame.of(Kind.BEAT));
    }

    void fail() {
        submit(Frame.of(Kind.FAIL));
    }

    int instance() {
        return instance;
    }

    synchronized long intervalMillis() {
        return intervalMillis;
    }

    synchronized boolean isQuorate() {
        return quorate && (leaseEnd == null || !leaseEnd.hasPassed(LeaseEnd.Clocks.SYSTEM));
    }

    synchronized boolean publishesKeys() {
        return publishesKeys;
    }

    synchronized byte[] data() {
        return data.clone();
    }
}
