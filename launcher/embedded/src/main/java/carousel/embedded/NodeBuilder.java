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
 * A node to be started, and the cluster that it belongs to; made by {@link Carousel#cluster}. All members have to agree on everything but {@link #local},
 * {@link #state}, {@link #patience} and {@link #closeAtExit}. What is not set is as in Corosync, with votequorum and a vote for each member. Not for several threads.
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
    /** What programs in all languages may send by, one for each cluster on a machine. */
    private static final int DEFAULT_PORT = 5405;

    private static final int MAX_PORT = 65_535;

    private final ConfigurationText text = new ConfigurationText();
    private final Map<Integer, Member> members = new TreeMap<>();
    private final Map<String, String> links = new LinkedHashMap<>();
    private int port = DEFAULT_PORT;
    private @Nullable String local;
    private byte @Nullable [] key;
    private @Nullable Path state;
    private Duration patience = Carousel.PATIENCE;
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
     * All members, with one link. Their ids are 1 and up, by the order of their addresses and not by that of this list: to add one while others run, use
     * {@link #member}.
     *
     * @param addresses IP addresses or host names
     * @throws IllegalArgumentException when there are none, or one twice
     */
    public NodeBuilder members(String... addresses) {
        List<String> ordered = new ArrayList<>(List.of(addresses));
        ordered.sort(NaturalOrder.INSTANCE);
        if (ordered.isEmpty()) {
            throw new IllegalArgumentException("The cluster has no members, expected the addresses of all.");
        }
        for (int i = 0; i < ordered.size(); i++) {
            member(i + 1, ordered.get(i));
        }
        return this;
    }

    /**
     * One member.
     *
     * @param id from 1
     * @param addresses one for each link, in the order that all members have
     * @throws IllegalArgumentException when the id or an address is another member's, or there is none
     */
    public NodeBuilder member(int id, String... addresses) {
        if (id < 1 || members.containsKey(id)) {
            throw new IllegalArgumentException("The member's id is " + id + ", expected one from 1 that no other has.");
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

    /** Which member this is, by its first address; without it, the one whose address this machine has. */
    public NodeBuilder local(String address) {
        local = address;
        return this;
    }

    /** UDP port of all links; 5405 without it. Each cluster that a machine takes part in needs one of its own. */
    public NodeBuilder port(int number) {
        if (number < 1 || number > MAX_PORT) {
            throw new IllegalArgumentException("The port is " + number + ", expected 1 to " + MAX_PORT + ".");
        }
        port = number;
        return this;
    }

    /**
     * Encrypts and signs all traffic (aes256, sha256).
     *
     * @param secret 128 to 4096 bytes, the same for all members
     * @throws IllegalArgumentException when it is shorter or longer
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
     * The same with a file, as {@code corosync-keygen} and {@code carousel keygen} write it.
     *
     * @throws IllegalArgumentException when it cannot be read, or is none
     */
    public NodeBuilder key(Path file) {
        try {
            return key(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new IllegalArgumentException("The key file " + file + " cannot be read: " + e + ".", e);
        }
    }

    /**
     * Any other key of corosync.conf but those of nodes and interfaces.
     *
     * @param name section and key, for instance {@code totem.token}
     * @param value as in the file
     * @throws IllegalArgumentException when there is no such section, or the value is of several lines
     */
    public NodeBuilder set(String name, String value) {
        text.set(name, value);
        return this;
    }

    /**
     * Where the node keeps what shall outlive it: the number of its last ring, its configuration, its key. Without it, a temporary folder that goes with
     * the node.
     */
    public NodeBuilder state(Path folder) {
        state = folder;
        return this;
    }

    /** How long {@link #join} and {@link ClusterNode#awaitMembers} wait; a minute without it. */
    public NodeBuilder patience(Duration time) {
        patience = time;
        return this;
    }

    /**
     * Whether the node closes itself when the JVM ends; true without it. Shutdown hooks run all at once: say false where one of them still needs the node
     * and then closes it, as Spring's does.
     */
    public NodeBuilder closeAtExit(boolean closes) {
        closeAtExit = closes;
        return this;
    }

    /** For links on which nothing is lost. */
    NodeBuilder links(Map<String, String> keys) {
        links.putAll(keys);
        return this;
    }

    /**
     * Starts the node.
     *
     * @return when it is in a ring: with the others, as far as they are there
     * @throws IllegalStateException when it cannot run; the message says why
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
        home.keep(self::release);
        Path configuration;
        try {
            configuration = write(home.folder());
        } catch (IOException e) {
            home.close();
            throw new IllegalStateException("The node's folder " + home.folder() + " cannot be used: " + e + ".", e);
        }
        return ClusterNode.start(self.member().name(), configuration, home, patience, closeAtExit);
    }

    private Path write(Path folder) throws IOException {
        ConfigurationText file = new ConfigurationText(text);
        if (key != null) {
            Path secret = folder.resolve("authkey");
            Files.deleteIfExists(secret);
            Files.createFile(
                    secret, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.write(secret, key);
            file.set("totem.keyfile", secret.toString());
        }
        Map<String, String> keys = new LinkedHashMap<>(links);
        keys.put("mcastport", Integer.toString(port));
        return Files.writeString(folder.resolve("corosync.conf"), file.text(List.copyOf(members.values()), keys));
    }
}
