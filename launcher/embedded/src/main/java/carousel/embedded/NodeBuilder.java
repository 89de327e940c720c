package carousel.embedded;

import carousel.api.crypto.CryptoSettings;
import carousel.framework.ConfigurationText;
import carousel.framework.ConfigurationText.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts an embedded node. Created by {@link Carousel#cluster}. Not thread-safe.
 *
 * <p>All members must use the same settings, except for {@link #local}, {@link #state}, {@link #timeout} and {@link
 * #closeAtExit}. By default, traffic is unencrypted and votequorum gives each member one vote. Other settings have
 * Corosync's defaults.
 *
 * <pre>{@code
 * ClusterNode node = Carousel.cluster("orders")
 *         .member(1, "10.0.0.1", "192.168.7.1")
 *         .member(2, "10.0.0.2", "192.168.7.2")
 *         .key(Path.of("/etc/orders/authkey"))
 *         .join();
 * }</pre>
 */
public final class NodeBuilder {
    /** Corosync's default UDP port. */
    private static final int DEFAULT_PORT = 5405;

    private static final int MAX_PORT = 65_535;

    private final ConfigurationText text = new ConfigurationText();
    private final Map<Integer, Member> members = new TreeMap<>();
    private final Map<String, String> links = new LinkedHashMap<>();
    private int port = DEFAULT_PORT;
    private @Nullable String local;
    private byte @Nullable [] key;
    private @Nullable Path state;
    private Duration timeout = Carousel.DEFAULT_TIMEOUT;
    private boolean closeAtExit = true;

    NodeBuilder(String cluster) {
        set("totem.version", "2");
        set("totem.cluster_name", cluster);
        set("totem.transport", "knet");
        set("totem.crypto_cipher", "none");
        set("totem.crypto_hash", "none");
        set("quorum.provider", "corosync_votequorum");
    }

    /**
     * Sets all members of a cluster with one link. Node ids start at 1 and follow the sorted order of the addresses,
     * not the order of the arguments. Adding an address can therefore change the ids of other members; use {@link
     * #member} for ids that stay fixed.
     *
     * <p>Host names are resolved only when the configuration is read. Every name must resolve when the node starts, and
     * a running node rejects a member that returns with a different address.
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
        for (int i = 0; i < ordered.size(); i++) {
            member(i + 1, ordered.get(i));
        }
        return this;
    }

    /**
     * Adds one member. See {@link #members} for the limits of host names.
     *
     * @param id the node id, 1 or higher
     * @param addresses one address per link, in the same link order for all members
     * @throws IllegalArgumentException if the id or an address is invalid or belongs to another member, or if no
     *     address is given
     */
    public NodeBuilder member(int id, String... addresses) {
        if (id < 1 || members.containsKey(id)) {
            throw new IllegalArgumentException("The node id " + id + " is invalid. Ids must be unique and at least 1.");
        }
        if (addresses.length == 0) {
            throw new IllegalArgumentException("Member " + id + " has no address, expected one for each link.");
        }
        for (String address : addresses) {
            if (!address.matches("[\\w.:%-]+")) {
                throw new IllegalArgumentException(
                        "The address \"" + address + "\" is neither an IP address nor a host name.");
            }
            if (members.values().stream().anyMatch(other -> other.addresses().contains(address))) {
                throw new IllegalArgumentException("Two members have the address " + address + ".");
            }
        }
        members.put(id, new Member(id, addresses[0], List.of(addresses)));
        return this;
    }

    /** Selects the local member by its first address. The default is the member whose address this machine has. */
    public NodeBuilder local(String address) {
        local = address;
        return this;
    }

    /**
     * Sets the UDP port of all links. The default is 5405. Clusters that share a machine need different ports.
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
     * Encrypts and authenticates all cluster traffic with aes256 and sha256. By default, traffic is unencrypted.
     *
     * @param secret the shared key, 128 to 4096 bytes; the array is copied
     * @throws IllegalArgumentException if the key is too short or too long
     */
    public NodeBuilder key(byte[] secret) {
        if (secret.length < CryptoSettings.MIN_KEY_BYTES || secret.length > CryptoSettings.MAX_KEY_BYTES) {
            throw new IllegalArgumentException("The key has " + secret.length + " bytes, expected "
                    + CryptoSettings.MIN_KEY_BYTES + " to " + CryptoSettings.MAX_KEY_BYTES + ".");
        }
        key = secret.clone();
        set("totem.crypto_cipher", "aes256");
        return set("totem.crypto_hash", "sha256");
    }

    /**
     * Reads the key for {@link #key(byte[])} from a file, as written by {@code corosync-keygen} or {@code carousel
     * keygen}.
     *
     * @throws IllegalArgumentException if the file cannot be read, or is too short or too long
     */
    public NodeBuilder key(Path file) {
        try {
            return key(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new IllegalArgumentException("The key file " + file + " cannot be read: " + e + ".", e);
        }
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
     * Sets the directory for the files that outlive the node: its last ring number, its configuration and its key. Each
     * node needs its own directory. The default is a temporary directory that is deleted when the node closes.
     *
     * <p>Set this if you use fencing tokens. They are derived from the ring number, so without a persistent directory
     * they can go backwards after all nodes restart.
     */
    public NodeBuilder state(Path directory) {
        state = directory;
        return this;
    }

    /** Sets the timeout for {@link #join} and {@link ClusterNode#awaitMembers}. The default is 60 seconds. */
    public NodeBuilder timeout(Duration duration) {
        timeout = duration;
        return this;
    }

    /**
     * Calls {@link #timeout}.
     *
     * @deprecated Use {@link #timeout}.
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public NodeBuilder patience(Duration duration) {
        return timeout(duration);
    }

    /**
     * Sets whether a shutdown hook closes the node when the JVM exits. The default is true. Shutdown hooks run
     * concurrently, so pass false if another hook, such as Spring's, still uses the node and then closes it.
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

    /**
     * Starts the node and blocks until it is in a ring. Use {@link ClusterNode#awaitMembers} to wait for the other
     * members.
     *
     * @return the running node, which may still be alone in its ring
     * @throws IllegalStateException if the node cannot start or the timeout expires; the message gives the reason
     */
    public ClusterNode join() {
        LocalMember self = LocalMember.find(List.copyOf(members.values()), local, port);
        NodeHome home;
        try {
            home = new NodeHome(state);
        } catch (IllegalStateException e) {
            self.release();
            throw e;
        }
        home.holdClaim(self::release);
        Path configuration;
        try {
            configuration = write(home.directory());
        } catch (IOException e) {
            home.close();
            throw new IllegalStateException(
                    "Cannot write to the state directory " + home.directory() + ": " + e + ".", e);
        }
        return ClusterNode.start(self.member().name(), configuration, home, timeout, closeAtExit);
    }

    private Path write(Path directory) throws IOException {
        ConfigurationText file = new ConfigurationText(text);
        if (key != null) {
            Path secret = directory.resolve("authkey");
            Files.deleteIfExists(secret);
            Files.createFile(
                    secret, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.write(secret, key);
            file.set("totem.keyfile", secret.toString());
        }
        Map<String, String> keys = new LinkedHashMap<>(links);
        keys.put("mcastport", Integer.toString(port));
        return Files.writeString(directory.resolve("corosync.conf"), file.text(List.copyOf(members.values()), keys));
    }
}
