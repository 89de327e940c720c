package carousel.embedded;

import carousel.api.crypto.CryptoSettings;
import carousel.embedded.internal.Deadline;
import carousel.embedded.internal.NaturalOrder;
import carousel.embedded.internal.RequiredSettings;
import carousel.embedded.internal.StateOptions;
import carousel.embedded.internal.members.ClusterView;
import carousel.embedded.internal.members.Discovery;
import carousel.embedded.internal.members.ListFrames;
import carousel.embedded.internal.members.LocalMember;
import carousel.embedded.internal.members.MemberList;
import carousel.embedded.internal.members.NodeFiles;
import carousel.embedded.internal.members.NodeIdFile;
import carousel.embedded.internal.members.NodeIds;
import carousel.embedded.internal.members.RingMembers;
import carousel.framework.ConfigurationText;
import carousel.framework.FaultInjector;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts an embedded node. Created by {@link Carousel#cluster}. Not thread-safe.
 *
 * <p>All members must use the same settings, except for {@link #localAddress}, {@link #dataDirectory}, {@link #executor},
 * {@link #timeout}, {@link #awaitMajority} and {@link #closeAtExit}.
 * Votequorum gives each member one vote, and other settings have Corosync's defaults.
 *
 * <p>A node needs a {@link #dataDirectory}, unless it is to run {@link #inMemory}. It also needs a
 * {@link #sharedSecret}, unless all members have loopback addresses or it is to run {@link #unencrypted}.
 *
 * <pre>{@code
 * ClusterNode node = Carousel.cluster("orders")
 *         .member(1, "10.0.0.1", "192.168.7.1")
 *         .member(2, "10.0.0.2", "192.168.7.2")
 *         .sharedSecret(Path.of("/etc/orders/authkey"))
 *         .dataDirectory(Path.of("/var/lib/orders"))
 *         .start();
 * }</pre>
 */
public final class NodeBuilder {
    /** Corosync's default UDP port. */
    private static final int DEFAULT_PORT = 5405;

    private static final int MAX_PORT = 65_535;

    private static final Duration MIN_FAILURE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration MAX_FAILURE_TIMEOUT = Duration.ofMinutes(10);

    /** A start that has guessed the node ids is repeated when it learns the real ones. */
    private static final int MAX_START_ATTEMPTS = 3;

    private final ConfigurationText text = new ConfigurationText();
    private final Map<String, String> links = new LinkedHashMap<>();
    private MemberList members;
    private boolean hasAutomaticIds;
    private @Nullable Discovery discovery;
    private @Nullable FaultInjector faults;
    private Transport transport = Transport.UDP;
    private int port = DEFAULT_PORT;
    private @Nullable String local;
    private byte @Nullable [] key;
    private boolean isUnencrypted;
    private @Nullable Path dataDirectory;
    private boolean isInMemory;
    private @Nullable Executor executor;
    private @Nullable SortedSet<Integer> voters;
    private @Nullable Duration operationTimeout;
    private Duration revocationTimeout = StateOptions.DEFAULT_REVOCATION_TIMEOUT;
    private OptionalLong maxStateBytes = OptionalLong.empty();
    private boolean awaitsMajority = true;
    private boolean continuesAfterLoss;
    private Duration timeout = Carousel.DEFAULT_TIMEOUT;
    private boolean closeAtExit = true;

    NodeBuilder(String cluster) {
        members = MemberList.empty(cluster);
        set("totem.version", "2");
        set("totem.cluster_name", cluster);
        set("totem.transport", "knet");
        set("totem.crypto_cipher", "none");
        set("totem.crypto_hash", "none");
        set("totem.failure_detection", "adaptive");
        set("quorum.provider", "corosync_votequorum");
    }

    /**
     * Sets all members of a cluster with one link. At the first start, node ids begin at 1 and follow the sorted order of
     * the addresses. If the list is edited later, the remaining addresses keep their ids, and new ones take the ids that
     * have become free. Editing the list does not change the voters.
     *
     * <p>A host name need not resolve yet, and may get a new address while its member is down. It must belong to one
     * machine: a node rejects the name of a service as its own. Once members have been
     * added or removed at run time, the node uses the cluster's current list instead of this one.
     *
     * @param addresses IP addresses or host names
     * @throws IllegalArgumentException if no address is given, or an address is malformed or repeated
     */
    public NodeBuilder members(String... addresses) {
        List<String> ordered = new ArrayList<>(List.of(addresses));
        ordered.sort(NaturalOrder.INSTANCE);
        if (ordered.isEmpty()) {
            throw new IllegalArgumentException("No members were given. Pass the addresses of all nodes.");
        }
        boolean isWholeList = members.ids().isEmpty();
        for (int i = 0; i < ordered.size(); i++) {
            member(i + 1, ordered.get(i));
        }
        hasAutomaticIds = isWholeList;
        return this;
    }

    /**
     * Adds one member. See {@link #members} for host names.
     *
     * @param id the node id, 1 to 65535
     * @param addresses one address per link, in the same link order for all members
     * @throws IllegalArgumentException if the id or an address is invalid or belongs to another member, or if no
     *     address is given
     */
    public NodeBuilder member(int id, String... addresses) {
        members = members.with(id, List.of(addresses));
        hasAutomaticIds = false;
        return this;
    }

    /**
     * Takes the members from a Kubernetes StatefulSet, instead of {@link #members}. The pod {@code orders-0} has the node
     * id 1 and the address {@code orders-0.SERVICE}. Each pod finds its own ordinal in its host name.
     *
     * @param service the DNS name of the StatefulSet's headless service
     * @param initialSize the number of pods that form the cluster at its first start. They vote, and further pods
     *     join and leave by themselves without a vote. Never change it
     * @throws IllegalArgumentException if the name is malformed, or the size is not between 1 and 128
     */
    public NodeBuilder discover(String service, int initialSize) {
        discovery = new Discovery(service, initialSize);
        return this;
    }

    /** Sets the protocol of all links. The default is UDP. */
    public NodeBuilder transport(Transport protocol) {
        transport = protocol;
        return this;
    }

    /**
     * Selects the local member by its first address. The default is the member whose address this machine has. With
     * {@link #discover}, pass the name of the pod.
     */
    public NodeBuilder localAddress(String address) {
        local = address;
        return this;
    }

    /**
     * Sets the port of all links. The default is 5405. Clusters that share a machine need different ports. Nodes also
     * fetch each other's member lists over TCP: on this port if the transport is UDP, and otherwise on the next port.
     *
     * @throws IllegalArgumentException if the port is not between 1 and 65535
     */
    public NodeBuilder port(int number) {
        if (number < 1 || number > MAX_PORT) {
            throw new IllegalArgumentException("The port is " + number + ", expected 1 to " + MAX_PORT + ".");
        }
        port = number;
        return this;
    }

    /**
     * Encrypts and authenticates all cluster traffic with aes256 and sha256, or with {@link Transport#TLS}.
     *
     * @param secret the shared key, 128 to 4096 bytes; the array is copied
     * @throws IllegalArgumentException if the key is too short or too long
     */
    public NodeBuilder sharedSecret(byte[] secret) {
        key = checkKey(secret).clone();
        set("totem.crypto_cipher", "aes256");
        return set("totem.crypto_hash", "sha256");
    }

    private static byte[] checkKey(byte[] secret) {
        if (secret.length < CryptoSettings.MIN_KEY_BYTES || secret.length > CryptoSettings.MAX_KEY_BYTES) {
            throw new IllegalArgumentException("The key has " + secret.length + " bytes, expected "
                    + CryptoSettings.MIN_KEY_BYTES + " to " + CryptoSettings.MAX_KEY_BYTES + ".");
        }
        return secret;
    }

    /**
     * Reads the key for {@link #sharedSecret(byte[])} from a file, as written by {@code corosync-keygen} or {@code carousel
     * keygen}.
     *
     * @throws IllegalArgumentException if the file cannot be read, or is too short or too long
     */
    public NodeBuilder sharedSecret(Path file) {
        try {
            return sharedSecret(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new IllegalArgumentException("The key file " + file + " cannot be read: " + e + ".", e);
        }
    }

    /**
     * Starts without a key. Any machine that takes a member's address can then read and change all data, and so can any
     * machine on the path between two members.
     */
    public NodeBuilder unencrypted() {
        isUnencrypted = true;
        return this;
    }

    /**
     * Sets any {@code corosync.conf} key except those of nodes and interfaces.
     *
     * @param name the section and key, for example {@code totem.token}
     * @param value the value as it would appear in the file
     * @throws IllegalArgumentException if the section is unknown or the value spans several lines
     */
    public NodeBuilder set(String name, String value) {
        text.set(name, value);
        return this;
    }

    /**
     * Sets the directory for the data that outlives the node: the replicated state, the member list, the last ring number
     * and the key. Each node needs its own directory, on a disk or volume that outlives its container. The node creates
     * it, and takes all rights to it from other users.
     */
    public NodeBuilder dataDirectory(Path directory) {
        dataDirectory = directory;
        return this;
    }

    /**
     * Keeps all data in memory, instead of a {@link #dataDirectory}. The cluster then stops if a majority of the voters
     * restarts, and begins with empty maps and counters if all of them do. This suits tests, members that do not vote,
     * and applications that use only process groups.
     */
    public NodeBuilder inMemory() {
        isInMemory = true;
        return this;
    }

    /**
     * Sets the executor for the listeners and futures of locks, maps and counters. The node never shuts it down. By
     * default, the node uses threads of its own.
     */
    public NodeBuilder executor(Executor callbacks) {
        executor = callbacks;
        return this;
    }

    /**
     * Selects the members that vote on the changes of locks, maps and counters when the cluster first starts. The default
     * is all members. The other members can use them without voting, or be Corosync daemons.
     *
     * @throws IllegalArgumentException if no id is given, or an id is below 1
     */
    public NodeBuilder voters(int... nodeIds) {
        SortedSet<Integer> ids = new TreeSet<>();
        for (int id : nodeIds) {
            ids.add(id);
        }
        if (ids.isEmpty() || ids.first() < 1) {
            throw new IllegalArgumentException(
                    "The voters are " + ids + ", expected one or more node ids of at least 1.");
        }
        voters = Collections.unmodifiableSortedSet(ids);
        return this;
    }

    /**
     * Sets how long an operation on a lock, map or counter may take. The default is 30 seconds.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public NodeBuilder operationTimeout(Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException("The operation timeout is " + duration + ", expected more than 0.");
        }
        operationTimeout = duration;
        return this;
    }

    /**
     * Sets how long the node waits for the callbacks of a leader that steps down, before it releases the leadership anyway.
     * A node that is closed or removed also waits this long for other threads to release their locks. The default is 10
     * seconds.
     *
     * @throws IllegalArgumentException if the timeout is negative
     */
    public NodeBuilder revocationTimeout(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("The revocation timeout is " + duration + ", expected 0 or more.");
        }
        revocationTimeout = duration;
        return this;
    }

    /**
     * Sets the limit on the replicated state, which every member keeps in memory. The default is a quarter of the
     * smallest heap among this node and the voters, and at most 64 MiB. The start logs a warning if the heap is smaller
     * than four times the limit that is set here.
     *
     * @throws IllegalArgumentException if the limit is not positive
     */
    public NodeBuilder maxStateBytes(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("The state limit is " + bytes + " bytes, expected at least 1.");
        }
        maxStateBytes = OptionalLong.of(bytes);
        return this;
    }

    /**
     * Sets how long a member may be silent before the others form a ring without it. This sets {@code totem.token} and
     * makes it independent of the number of members. The default is 3 seconds, and longer in a ring with Corosync
     * daemons. Choose a timeout above the application's longest garbage collection pause.
     *
     * @throws IllegalArgumentException if the timeout is not between 500 ms and 10 minutes
     */
    public NodeBuilder failureTimeout(Duration duration) {
        if (duration.compareTo(MIN_FAILURE_TIMEOUT) < 0 || duration.compareTo(MAX_FAILURE_TIMEOUT) > 0) {
            throw new IllegalArgumentException("The failure timeout is " + duration + ", expected "
                    + MIN_FAILURE_TIMEOUT.toMillis() + " ms to " + MAX_FAILURE_TIMEOUT.toMinutes() + " minutes.");
        }
        set("totem.token", Long.toString(duration.toMillis()));
        return set("totem.token_coefficient", "0");
    }

    /**
     * Sets whether {@link #start} waits for a majority of the voters. The default is true. Pass false if the application
     * must start while the other members are down.
     */
    public NodeBuilder awaitMajority(boolean waits) {
        awaitsMajority = waits;
        return this;
    }

    /**
     * Sets whether the cluster continues without an operator after a majority of the voters has restarted without data.
     * The default is false. A member that still has the state waits until all old leases have ended, and then acts as
     * {@link carousel.blocks.Coordinator#continueAfterLoss} does. Completed writes to maps and counters may be
     * undone, so pass true only if the application uses nothing but locks and elections. If no member has the state any
     * more, the cluster still waits for {@link carousel.blocks.Coordinator#startEmpty} or a restart of all members.
     *
     * <p>Locks stay exclusive only if the earlier processes of the restarted voters have stopped. If they still run
     * in another partition, both sides grant locks, and only the fencing tokens tell them apart. With {@link
     * #inMemory}, every restart loses the data, so the start logs a warning.
     */
    public NodeBuilder autoContinueAfterLoss(boolean continues) {
        continuesAfterLoss = continues;
        return this;
    }

    /**
     * Sets the timeout for the whole of {@link #start}, for {@link ClusterNode#awaitMembers} and for a change of the
     * members. The default is 60 seconds. A start that is still loading the node's own code fails only after 30 seconds,
     * even if the timeout is shorter.
     */
    public NodeBuilder timeout(Duration duration) {
        timeout = duration;
        return this;
    }

    /**
     * Sets whether a shutdown hook closes the node when the JVM exits. The default is true. Shutdown hooks run
     * concurrently, so pass false if another hook, such as Spring's, still uses the node and then closes it. A lock
     * that is still in use does not pass on; see {@link ClusterNode#close}.
     */
    public NodeBuilder closeAtExit(boolean closes) {
        closeAtExit = closes;
        return this;
    }

    /** Adds keys to every interface section. Used to tune loopback links, which lose no packets. */
    NodeBuilder links(Map<String, String> keys) {
        links.putAll(keys);
        return this;
    }

    /** Subjects all traffic of the node to simulated faults. */
    NodeBuilder faults(FaultInjector injector) {
        faults = injector;
        return this;
    }

    /**
     * Starts the node and blocks until its locks and maps are available, unless {@link #awaitMajority} is false. That
     * needs a majority of the voters, and all of them at the cluster's first start.
     *
     * @return the running node
     * @throws IllegalStateException if the node lacks a data directory or a key, if it cannot start, or if the {@link
     *     #timeout} expires. The node is then closed, and the message gives the reason
     */
    public ClusterNode start() {
        RequiredSettings.checkStorage(dataDirectory, isInMemory);
        byte[] clusterKey = clusterKey();
        RequiredSettings.checkKey(clusterKey != null, isUnencrypted, discovery == null ? allAddresses() : null);
        Deadline deadline = new Deadline(timeout);
        String address = local;
        for (int attempt = 1; ; attempt++) {
            NodeHome home = prepare(address, clusterKey, deadline);
            RingMembers ring = home.members().orElseThrow();
            address = ring.self().name();
            Path configuration = home.directory().resolve(NodeFiles.CONFIGURATION);
            ClusterNode node = ClusterNode.start(address, configuration, home, deadline, closeAtExit, reader -> {});
            try {
                if (!awaitsMajority || Availability.await(node, ring, deadline, attempt < MAX_START_ATTEMPTS)) {
                    return node;
                }
            } catch (RuntimeException e) {
                node.close();
                throw e;
            }
            node.close();
        }
    }

    private List<String> allAddresses() {
        return members.addresses().values().stream().flatMap(List::stream).toList();
    }

    /** Reserves the local address, determines the members and writes the node's files. */
    private NodeHome prepare(@Nullable String address, byte @Nullable [] clusterKey, Deadline deadline) {
        MemberList configured = members;
        // A TCP link occupies the port itself.
        int listPort = transport == Transport.UDP ? port : port % MAX_PORT + 1;
        LocalMember self;
        if (discovery == null) {
            self = LocalMember.find(configured.members(), address, port, listPort, deadline.remaining());
        } else if (configured.addresses().isEmpty()) {
            String hostName = address == null ? LocalMember.hostName() : address;
            configured = discovery.initialMembers(members.cluster(), hostName);
            if (dataDirectory != null) {
                NodeFiles.awaitUnused(dataDirectory, deadline);
            }
            self = LocalMember.find(List.of(discovery.self(hostName)), null, port, listPort, deadline.remaining());
        } else {
            throw new IllegalStateException("Both members and discovery are configured, expected only one of them.");
        }
        StateOptions options = new StateOptions(
                Optional.ofNullable(executor),
                Optional.ofNullable(voters),
                Optional.ofNullable(operationTimeout),
                revocationTimeout,
                maxStateBytes,
                awaitsMajority,
                continuesAfterLoss);
        NodeHome home;
        try {
            home = new NodeHome(dataDirectory, options);
        } catch (IllegalStateException e) {
            self.release();
            throw e;
        }
        home.hold(self);
        try {
            NodeFiles files = files(home.directory());
            if (dataDirectory == null) {
                files.markTemporary();
            }
            NodeIdFile idFile = new NodeIdFile(home.dataDirectory().orElse(null));
            RingMembers ring = new RingMembers(
                    new NodeIds(configured, self.member(), hasAutomaticIds, idFile),
                    options,
                    new ClusterView.Settings(
                            clusterKey != null,
                            discovery,
                            discovery == null ? "" : discovery.domain(Discovery.RESOLVER_FILE),
                            options.voters()),
                    files,
                    listPort,
                    new ListFrames(clusterKey),
                    faults,
                    deadline);
            home.hold(ring);
            if (key != null) {
                files.writeKey(key);
            }
            ring.prepare(self.server());
            return home;
        } catch (IOException e) {
            home.close();
            throw new IllegalStateException(
                    "Cannot write to the data directory " + home.directory() + ": " + e + ".", e);
        } catch (RuntimeException e) {
            home.close();
            throw e;
        }
    }

    private NodeFiles files(Path directory) {
        ConfigurationText settings = new ConfigurationText(text);
        if (key != null && transport == Transport.TLS) { // TLS already encrypts every packet.
            settings.set("totem.crypto_cipher", "none");
            settings.set("totem.crypto_hash", "none");
        }
        Map<String, String> linkKeys = new LinkedHashMap<>(links);
        linkKeys.put("mcastport", Integer.toString(port));
        if (transport != Transport.UDP) {
            linkKeys.put("knet_transport", transport.name().toLowerCase(Locale.ROOT));
        }
        return new NodeFiles(directory, settings, linkKeys);
    }

    /** Returns the key that authenticates the ring, even if it was configured with {@link #set}, or null if none does. */
    private byte @Nullable [] clusterKey() {
        if (key != null
                || (transport != Transport.TLS
                        && text.value("totem", "crypto_hash").equals("none"))) {
            return key;
        }
        String file = text.value("totem", "keyfile");
        if (file.isEmpty() && !text.value("totem", "key").isEmpty()) {
            return text.value("totem", "key").getBytes(StandardCharsets.UTF_8);
        }
        if (file.isEmpty() && transport == Transport.TLS) {
            throw new IllegalStateException("The transport TLS needs a key. Pass one to NodeBuilder.sharedSecret.");
        }
        Path path = Path.of(file.isEmpty() ? "/etc/corosync/authkey" : file);
        try {
            return checkKey(Files.readAllBytes(path));
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalStateException("The key file " + path + " cannot be used: " + e + ".", e);
        }
    }
}
