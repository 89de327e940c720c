package carousel.itest.support;

import carousel.framework.ConfigurationText;
import carousel.framework.LoopbackNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A builder for a {@link TestCluster}, created by {@link TestCluster#of}. Each setter changes this plan and returns it.
 * Not thread-safe.
 *
 * <p>The defaults suit fast tests: a token timeout of 1000 ms, a heartbeat every 100 ms, one link, no encryption, and
 * votequorum with one vote per node. Quarantine is off, so that a node rejoins promptly however often a test isolates it.
 */
public final class ClusterPlan {
    /** The system property that names the distribution directory, used if the plan specifies no bundles. */
    public static final String DISTRIBUTION_PROPERTY = "carousel.distribution";

    /** The node id of the first satellite. Further satellites have consecutive ids. */
    public static final int FIRST_SATELLITE = 1001;

    private static final int MAX_SATELLITES = 6000;

    private static final int KEY_BYTES = 256;

    final int size;
    private final ConfigurationText text;
    private final TreeSet<Integer> external = new TreeSet<>();
    private final List<Path> deployed = new ArrayList<>();
    private final List<String> shared = new ArrayList<>();
    private final Map<String, String> satelliteKeys = new TreeMap<>();
    private @Nullable NodeBundles bundles;
    private int links = 1;
    private @Nullable String transport;
    private int satellites;
    private @Nullable Path joinSecret;
    private Duration timeout = Duration.ofSeconds(15);

    ClusterPlan(int size) {
        if (size < 1 || size > LoopbackNetwork.MAX_NODE_ID) {
            throw new IllegalArgumentException(
                    "The cluster has " + size + " nodes, expected 1 to " + LoopbackNetwork.MAX_NODE_ID + ".");
        }
        this.size = size;
        text = new ConfigurationText();
        set("system.sched_rr", "no");
        set("system.move_to_root_cgroup", "no");
        set("totem.version", "2");
        set("totem.cluster_name", "test");
        set("totem.transport", "knet");
        set("totem.token", "1000");
        set("totem.token_coefficient", "0");
        set("totem.quarantine_time", "0");
        set("totem.crypto_cipher", "none");
        set("totem.crypto_hash", "none");
        set("quorum.provider", "corosync_votequorum");
        set("logging.to_syslog", "no");
        set("logging.to_stderr", "no");
    }

    /** Copies a plan, so that later changes to the original do not affect a cluster. */
    ClusterPlan(ClusterPlan other) {
        size = other.size;
        text = new ConfigurationText(other.text);
        external.addAll(other.external);
        deployed.addAll(other.deployed);
        shared.addAll(other.shared);
        satelliteKeys.putAll(other.satelliteKeys);
        joinSecret = other.joinSecret;
        bundles = other.bundles;
        links = other.links;
        transport = other.transport;
        satellites = other.satellites;
        timeout = other.timeout;
    }

    /**
     * Sets any {@code corosync.conf} key except those of nodes and interfaces.
     *
     * @param key the section and key, for example {@code totem.knet_compression_model}
     * @param value the value as it would appear in the file
     * @throws IllegalArgumentException if the section is not one of totem, quorum, logging, system, resources, cfg and
     *     satellites, or if the value spans several lines
     */
    public ClusterPlan set(String key, String value) {
        if (key.matches("satellites\\.\\w+") && value.lines().count() <= 1) {
            satelliteKeys.put(key.substring(key.indexOf('.') + 1), value);
        } else {
            text.set(key, value);
        }
        return this;
    }

    /** Names the join secret that applies unless {@link #set} gives the parents other credentials. */
    void setJoinSecret(Path file) {
        joinSecret = file;
    }

    /**
     * Sets the token timeout ({@code totem.token}). The default is 1000 ms. A longer timeout delays the detection of a
     * failed node.
     */
    public ClusterPlan tokenMillis(int millis) {
        return set("totem.token", Integer.toString(millis));
    }

    /** Sets {@code quorum.expected_votes}, the votes of the complete cluster. The default is one per node. */
    public ClusterPlan expectedVotes(int votes) {
        return set("quorum.expected_votes", Integer.toString(votes));
    }

    /**
     * Encrypts and authenticates the traffic with a new random key.
     *
     * @param cipher the value of {@code totem.crypto_cipher}, for example {@code aes256}
     * @param hash the value of {@code totem.crypto_hash}, for example {@code sha256}
     */
    public ClusterPlan crypto(String cipher, String hash) {
        byte[] key = new byte[KEY_BYTES / 2];
        new SecureRandom().nextBytes(key);
        set("totem.key", HexFormat.of().formatHex(key));
        set("totem.crypto_cipher", cipher);
        return set("totem.crypto_hash", hash);
    }

    /**
     * Sets the number of links between each pair of nodes. Links are numbered from 0.
     *
     * @param count 1 to 8; the default is 1
     */
    public ClusterPlan links(int count) {
        if (count < 1 || count > LoopbackNetwork.MAX_LINKS) {
            throw new IllegalArgumentException(
                    "The nodes have " + count + " links, expected 1 to " + LoopbackNetwork.MAX_LINKS + ".");
        }
        links = count;
        return this;
    }

    /**
     * Sets the transport of all links. The default is {@code udp}.
     *
     * @param name the value of {@code knet_transport}, which a bundle of the distribution or a {@linkplain #deploy
     *     deployed} one provides
     * @throws IllegalArgumentException if the name is empty or contains whitespace
     */
    public ClusterPlan transport(String name) {
        if (!name.matches("\\S+")) {
            throw new IllegalArgumentException("The transport is \"" + name + "\", expected one word.");
        }
        transport = name;
        return this;
    }

    /**
     * Adds satellites, which also run in this JVM; see {@link TestCluster#satellites}. The nodes need the bundle {@code
     * carousel.service.satellite}, which is in the {@code full} distribution. The test needs the library {@code
     * carousel.itest.satellites}.
     *
     * @param count 0 to 6000; the default is 0
     */
    public ClusterPlan satellites(int count) {
        if (count < 0 || count > MAX_SATELLITES) {
            throw new IllegalArgumentException(
                    "The cluster has " + count + " satellites, expected 0 to " + MAX_SATELLITES + ".");
        }
        satellites = count;
        return this;
    }

    /**
     * Marks nodes as external. They are in the configuration, but the cluster does not start or stop them. Use this for
     * a node that runs in Pax Exam's container, for example.
     *
     * @param ids node ids, from 1 to the number of nodes
     */
    public ClusterPlan external(int... ids) {
        for (int id : ids) {
            if (id < 1 || id > size) {
                throw new IllegalArgumentException("There is no node " + id + ", expected 1 to " + size + ".");
            }
            external.add(id);
        }
        return this;
    }

    /** Uses the bundles of an unpacked distribution. The default is the one named by {@link #DISTRIBUTION_PROPERTY}. */
    public ClusterPlan distribution(Path directory) {
        bundles = NodeBundles.ofDistribution(directory);
        return this;
    }

    /** Uses the given bundles instead of a distribution. */
    public ClusterPlan bundles(Collection<Path> jars) {
        bundles = NodeBundles.of(jars);
        return this;
    }

    /** Adds bundles, usually those under test, to every node. They start last. */
    public ClusterPlan deploy(Path... jars) {
        deployed.addAll(List.of(jars));
        return this;
    }

    /**
     * Adds packages that bundles import from the test's class path, so that the test can use services of their types.
     * Carousel's API is always shared in this way.
     *
     * @param clauses clauses in {@code Export-Package} syntax, such as {@code com.example.shop;version="1.2.0"}
     */
    public ClusterPlan share(String... clauses) {
        shared.addAll(List.of(clauses));
        return this;
    }

    /**
     * Sets the timeout of the cluster's await methods and of {@link TestNode#service}. The default is 15 seconds. A
     * longer one also applies to the start and the stop of a node's bundles.
     */
    public ClusterPlan timeout(Duration duration) {
        timeout = duration;
        return this;
    }

    /**
     * Starts the cluster and blocks until the nodes' frameworks are running. Call {@link TestCluster#awaitRing} to wait
     * for the ring.
     *
     * @throws IllegalStateException if a node does not start; the other nodes are then stopped
     */
    public TestCluster start() {
        TestCluster cluster = prepare();
        try {
            return cluster.start();
        } catch (RuntimeException | Error e) {
            try {
                cluster.close();
            } catch (RuntimeException closeFailure) {
                e.addSuppressed(closeFailure);
            }
            throw e;
        }
    }

    /** Reserves addresses and writes the configurations without starting any node. The caller must close the result. */
    public TestCluster prepare() {
        try {
            return new TestCluster(new ClusterPlan(this));
        } catch (IOException e) {
            throw new IllegalStateException("The cluster cannot be prepared: " + e.getMessage(), e);
        }
    }

    Set<Integer> external() {
        return external;
    }

    int links() {
        return links;
    }

    int satellites() {
        return satellites;
    }

    String clusterName() {
        return text.value("totem", "cluster_name");
    }

    Duration timeout() {
        return timeout;
    }

    NodeBundles nodeBundles() {
        NodeBundles chosen = bundles;
        if (chosen == null) {
            String directory = System.getProperty(DISTRIBUTION_PROPERTY);
            if (directory == null) {
                throw new IllegalStateException(
                        "The nodes have no bundles. Call distribution() or bundles(), or set the system property "
                                + DISTRIBUTION_PROPERTY + " to the directory of an unpacked distribution.");
            }
            chosen = NodeBundles.ofDistribution(Path.of(directory));
        }
        return chosen.with(deployed);
    }

    String sharedPackages() {
        return String.join(",", NodeBundles.sharedPackages(), String.join(",", shared))
                .replaceAll(",$", "");
    }

    /** Returns the {@code corosync.conf} that all nodes share. Each node finds its entry by name. */
    String configuration(LoopbackNetwork network) {
        List<ConfigurationText.Member> members = new ArrayList<>();
        for (int node = 1; node <= size; node++) {
            List<String> addresses = new ArrayList<>();
            for (int link = 0; link < links; link++) {
                addresses.add(network.address(node, link).getHostAddress());
            }
            members.add(new ConfigurationText.Member(node, TestCluster.name(node), addresses));
        }
        Map<String, String> linkKeys = new TreeMap<>(LoopbackNetwork.LINK_KEYS);
        if (transport != null) {
            linkKeys.put("knet_transport", transport);
        }
        String nodesOnly = text.text(members, linkKeys);
        StringBuilder keys = new StringBuilder();
        if (joinSecret != null && !satelliteKeys.containsKey("secretfile") && !satelliteKeys.containsKey("certfile")) {
            keys.append("    secretfile: " + joinSecret + "\n");
        }
        satelliteKeys.forEach((key, value) -> keys.append("    " + key + ": " + value + "\n"));
        return satellites == 0
                ? nodesOnly
                : nodesOnly + "satellites {\n" + keys + "    satellite {\n        nodeid: " + FIRST_SATELLITE
                        + "\n        address: "
                        + network.satellite(0).getHostAddress() + "\n        port: " + LoopbackNetwork.PORT
                        + "\n        count: " + satellites + "\n    }\n}\n";
    }
}
