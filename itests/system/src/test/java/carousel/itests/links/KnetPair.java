package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.LinkPolicy;
import carousel.api.loop.EventLoop;
import carousel.itests.fixture.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * A Carousel link manager, host 1, and a real libknet, host 2, on unused loopback addresses. Set the fields that differ
 * from the defaults, then call {@link #start}.
 */
final class KnetPair implements AutoCloseable {
    static final int OURS = 1;
    static final int LIBKNET = 2;

    static final long PING_INTERVAL_MILLIS = 200;
    private static final int PING_PRECISION = 2048;
    private static final int PONG_COUNT = 1;
    private static final int PORT = 5405;

    /** Interface MTU of the loopback device on Linux. */
    static final int LOOPBACK_MTU = 65_536;

    /** Keeps the addresses of concurrent test runs and pairs apart. */
    private static final int FIRST_OCTET = 16 + (int) (ProcessHandle.current().pid() % 200);

    private static final byte[] IPV6_LOOPBACK = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

    private static int lastOctet;

    private final EventLoop loop;
    private final int octet;

    boolean ipv6;
    int links = 1;
    long pingTimeoutMillis = 600;
    LinkPolicy policy = LinkPolicy.PASSIVE;
    KnetSettings settings = KnetSettings.defaults(OURS);
    List<CryptoProvider> cryptos = CarouselPeer.cryptos();
    /** Model of the libknet side; cipher, hash and key are those of {@link #settings}. */
    String libknetModel = "openssl";
    /** Whether libknet's links are dynamic. */
    boolean libknetDynamic;
    /** Whether Carousel's links are dynamic. */
    boolean oursDynamic;
    /** The network namespaces to use instead of loopback, or null. The event loop must be in Carousel's namespace. */
    KnetNamespaces namespaces;
    /** Redirects each side's packets to another address; null to send them directly. */
    UdpRelay relay;

    CarouselPeer ours;
    LibknetPeer libknet;

    KnetPair(EventLoop loop) {
        this.loop = loop;
        synchronized (KnetPair.class) {
            octet = ++lastOctet;
        }
    }

    /** Configures and enables both sides. */
    KnetPair start() throws IOException, InterruptedException {
        startLibknet();
        startOurs();
        return this;
    }

    void startLibknet() throws IOException, InterruptedException {
        libknet = new LibknetPeer(LIBKNET, namespaces == null ? new String[0] : namespaces.insideLibknet());
        CryptoSettings crypto = settings.crypto();
        if (crypto != null) {
            libknet.crypto(1, libknetModel, crypto.cipher(), crypto.hash(), crypto.key());
            libknet.command("use 1");
            libknet.command("clear refuse");
        }
        libknet.command("host " + OURS + " " + policyNumber());
        for (int link = 0; link < links; link++) {
            addLibknetLink(link);
        }
    }

    /** Returns libknet's number of the policy (knet-wire 2.7). */
    private int policyNumber() {
        return switch (policy) {
            case PASSIVE -> 0;
            case ACTIVE -> 1;
            case RR -> 2;
        };
    }

    void addLibknetLink(int link) {
        InetSocketAddress remote = relay == null ? address(OURS, link) : relay.addressFor(OURS);
        libknet.command("link " + OURS + " " + link + " " + arguments(address(LIBKNET, link)) + " "
                + (libknetDynamic ? "dynamic 0" : arguments(remote)) + " "
                + priority(link) + " " + PING_INTERVAL_MILLIS + " " + pingTimeoutMillis + " " + PONG_COUNT);
        libknet.command("enable " + OURS + " " + link + " 1");
    }

    void startOurs() {
        ours = new CarouselPeer(loop, settings.withPolicy(policy), cryptos);
        ours.change(knet -> knet.addHost(LIBKNET, "libknet"));
        for (int link = 0; link < links; link++) {
            addOurLink(link);
        }
    }

    void addOurLink(int link) {
        ours.change(knet -> knet.addLink(LIBKNET, ourLink(link)));
    }

    LinkSettings ourLink(int link) {
        return new LinkSettings(
                link,
                "udp",
                address(OURS, link),
                oursDynamic ? null : relay == null ? address(LIBKNET, link) : relay.addressFor(LIBKNET),
                priority(link),
                PING_INTERVAL_MILLIS,
                pingTimeoutMillis,
                PING_PRECISION,
                PONG_COUNT);
    }

    /** The highest number is preferred, so that passive mode has to look at priorities. */
    private static int priority(int link) {
        return 1 + link;
    }

    /** A host's address on a link: 127.x.y.z, or the only IPv6 address of loopback with a port of its own. */
    InetSocketAddress address(int host, int link) {
        try {
            if (namespaces != null) {
                return new InetSocketAddress(namespaces.address(host, link, ipv6), PORT);
            }
            if (ipv6) {
                return new InetSocketAddress(InetAddress.getByAddress(IPV6_LOOPBACK), ports() + host * 8 + link);
            }
            return new InetSocketAddress(
                    InetAddress.getByAddress(
                            new byte[] {127, (byte) FIRST_OCTET, (byte) octet, (byte) (host * 16 + link)}),
                    PORT);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    private int ports() {
        return 20_000 + FIRST_OCTET * 50 + octet * 24 % 40;
    }

    static String arguments(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + " " + address.getPort();
    }

    /** Waits until every link is up on both sides, and its path MTU known. */
    void awaitUp() throws InterruptedException {
        for (int link = 0; link < links; link++) {
            int number = link;
            Await.until("link " + link + " is up", () -> isUp(number));
        }
    }

    /** Returns whether either side reports the link as up. */
    boolean isConnected(int link) {
        return ours.status(LIBKNET, link).connected()
                || libknet.status(OURS, link).is("connected");
    }

    boolean isUp(int link) {
        return ours.status(LIBKNET, link).connected()
                && libknet.status(OURS, link).is("connected")
                && libknet.status(OURS, link).is("reachable");
    }

    /**
     * Sends a message in each direction and waits until pings on all links carry its number. A late ping with the
     * number 0 could otherwise clear the duplicate window (knet-wire 10, hazard 11).
     */
    void awaitSequenceNumbersKnown() throws InterruptedException {
        checkOursToLibknet(KnetMessages.noise(0, 1, 5, 5));
        checkLibknetToOurs(KnetMessages.noise(0, 1, 5, 5));
        awaitPings();
    }

    /** Waits until each side has sent its newest sequence number in a ping on every link. */
    void awaitPings() throws InterruptedException {
        for (int link = 0; link < links; link++) {
            int number = link;
            long pings = libknet.status(OURS, link).get("rx_ping_packets");
            long pongs = libknet.status(OURS, link).get("rx_pong_packets");
            Await.until("pings on link " + link, () -> {
                LibknetPeer.Values status = libknet.status(OURS, number);
                return status.get("rx_ping_packets") >= pings + 2 && status.get("rx_pong_packets") >= pongs + 2;
            });
        }
    }

    /** Waits until both sides have found the same data MTU, and returns it. */
    void awaitDataMtu(int expectedBytes) throws InterruptedException {
        Await.until(
                "data MTU is " + expectedBytes,
                () -> ours.dataMtuBytes() == expectedBytes && libknet.dataMtuBytes() == expectedBytes);
    }

    /** Sends messages from Carousel and waits until libknet has received each once and in order. */
    void checkOursToLibknet(KnetMessages messages) throws InterruptedException {
        libknet.take();
        ours.send(messages);
        Await.untilAsserted(
                "libknet has received the messages", () -> assertEquals(messages.count(), libknet.received()));
        assertEquals(messages.expected(), libknet.take());
    }

    /** Does the same from libknet to Carousel. */
    void checkLibknetToOurs(KnetMessages messages) throws InterruptedException {
        ours.take();
        libknet.send(messages);
        Await.untilAsserted(
                "Carousel has received the messages", () -> assertEquals(messages.count(), ours.received()));
        assertEquals(messages.expected(), ours.take());
    }

    /** An action on one pair. */
    interface Check {
        void run(KnetPair pair) throws Exception;
    }

    /** Runs an action on all pairs concurrently, because most of the time is spent waiting. */
    static void together(List<KnetPair> pairs, Check check) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Callable<Void>> tasks = new ArrayList<>();
            for (KnetPair pair : pairs) {
                tasks.add(() -> {
                    check.run(pair);
                    return null;
                });
            }
            List<Future<Void>> done = threads.invokeAll(tasks);
            for (int i = 0; i < done.size(); i++) {
                try {
                    done.get(i).get();
                } catch (ExecutionException e) {
                    throw new AssertionError(pairs.get(i) + ": " + e.getCause().getMessage(), e.getCause());
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** A key that is the same in every run. */
    static byte[] key(int seed) {
        byte[] key = new byte[CryptoSettings.MIN_KEY_BYTES + seed % 100];
        new Random(seed).nextBytes(key);
        return key;
    }

    @Override
    public String toString() {
        return settings.crypto() + " " + policy;
    }

    @Override
    public void close() {
        if (ours != null) {
            ours.close();
        }
        if (libknet != null) {
            libknet.close();
        }
    }
}
