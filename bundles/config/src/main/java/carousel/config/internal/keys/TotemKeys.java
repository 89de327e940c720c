package carousel.config.internal.keys;

import carousel.text.value.Key;
import carousel.text.value.KeyTable;

/** The keys of the section {@code totem}. The engine defines those of failover and token parking. */
public final class TotemKeys {
    public static final KeyTable GENERAL = new KeyTable("totem-general", "totem");

    /** The version of the file format. Must be 2. */
    public static final Key VERSION = GENERAL.add(Key.number("totem.version").required());

    /** The name of the cluster. */
    public static final Key CLUSTER_NAME = GENERAL.add(Key.text("totem.cluster_name"));

    /** Written by pcs. The node does not use it. */
    public static final Key CLUSTER_UUID = GENERAL.add(Key.text("totem.cluster_uuid"));

    /** The version of this file, which a starting node compares with that of the members. */
    public static final Key CONFIG_VERSION = GENERAL.add(Key.number("totem.config_version", 0));

    /** The ring's transport: {@code knet}, {@code udpu} or {@code udp}. */
    public static final Key TRANSPORT = GENERAL.add(Key.text("totem.transport", "knet"));

    /**
     * How names are resolved. {@code ipv4-6} and {@code ipv6-4} prefer the first IP version. With
     * {@code transport: udp}, the default is {@code ipv4}.
     */
    public static final Key IP_VERSION = GENERAL.add(Key.text("totem.ip_version", "ipv6-4"));

    /** Carousel only: whether host names are resolved again while a link is down. */
    public static final Key TRACK_HOST_NAMES = GENERAL.add(Key.text("totem.track_host_names", "yes"));

    /** The DSCP value of ring traffic. */
    public static final Key IP_DSCP = GENERAL.add(Key.number("totem.ip_dscp", 0));

    /**
     * The largest packet of the ring, in bytes. knet fragments a packet that exceeds the path MTU. With {@code udpu}
     * and {@code udp}, the default is 1500.
     */
    public static final Key NETMTU = GENERAL.add(Key.number("totem.netmtu", 65_536, 576, 65_536));

    /** With {@code yes}, an id that is derived from an IPv4 address has 31 bits. */
    public static final Key CLEAR_NODE_HIGH_BIT =
            GENERAL.add(Key.text("totem.clear_node_high_bit", "no").onReload(Key.Reload.RESTART));

    /** Carousel only: the Corosync release whose rules apply. */
    public static final Key COROSYNC_RELEASE = GENERAL.add(Key.text("totem.corosync_release", "3.1.10"));

    /** Carousel only: the sections that other programs read, so that they cause no warning. */
    public static final Key EXTRA_SECTIONS = GENERAL.add(Key.list("totem.extra_sections"));

    /**
     * Carousel only: the process groups that may have more than 128 members. Such a group can crash a Corosync daemon in
     * the ring, and C clients cannot list its members with {@code cpg_membership_get}.
     */
    public static final Key LARGE_GROUPS = GENERAL.add(Key.list("totem.large_groups"));

    public static final KeyTable ENCRYPTION = new KeyTable("totem-encryption", "totem");

    /** The cipher. It requires a hash. */
    public static final Key CRYPTO_CIPHER = ENCRYPTION.add(Key.text("totem.crypto_cipher", "none"));

    /** The hash that authenticates packets. */
    public static final Key CRYPTO_HASH = ENCRYPTION.add(Key.text("totem.crypto_hash", "none"));

    /** The crypto provider. All produce the same packets. */
    public static final Key CRYPTO_MODEL = ENCRYPTION.add(Key.text("totem.crypto_model", "nss"));

    /** With {@code on}, cipher and hash default to {@code aes256} and {@code sha256}. */
    public static final Key SECAUTH = ENCRYPTION.add(Key.text("totem.secauth", "off"));

    /** The file with the cluster key. */
    public static final Key KEYFILE = ENCRYPTION.add(Key.text("totem.keyfile", "/etc/corosync/authkey"));

    /** The cluster key itself, used if {@code keyfile} is not set. */
    public static final Key KEY = ENCRYPTION.add(Key.text("totem.key"));

    public static final KeyTable TIMERS = new KeyTable("totem-timers", "totem");

    /**
     * The base of the token timeout. With adaptive failure detection, how long a node may be unresponsive before it is
     * evicted.
     */
    public static final Key TOKEN = TIMERS.add(Key.number("totem.token", 3000));

    /** Added to {@code token} for each node after the second. Adaptive failure detection adds it only if it is set. */
    public static final Key TOKEN_COEFFICIENT = TIMERS.add(Key.number("totem.token_coefficient", 650));

    /** The percentage of the token timeout after which a node logs a late token. 0 turns the warning off. */
    public static final Key TOKEN_WARNING = TIMERS.add(Key.number("totem.token_warning", 75));

    /** The retransmissions of the token within its timeout. */
    public static final Key TOKEN_RETRANSMITS_BEFORE_LOSS_CONST =
            TIMERS.add(Key.number("totem.token_retransmits_before_loss_const", 4));

    /** The delay before the token is retransmitted. */
    public static final Key TOKEN_RETRANSMIT = TIMERS.add(Key.number("totem.token_retransmit")
            .defaultIs("token timeout / (`token_retransmits_before_loss_const` + 0.2)"));

    /** How long a node holds or parks an idle ring's token. */
    public static final Key HOLD = TIMERS.add(Key.number("totem.hold").defaultIs("`token_retransmit` × 0.8 − 10"));

    /** The interval of join messages while a new ring forms. */
    public static final Key JOIN = TIMERS.add(Key.number("totem.join", 50));

    /** The maximum random delay before a join message. */
    public static final Key SEND_JOIN = TIMERS.add(Key.number("totem.send_join", 0));

    /**
     * How long nodes wait for agreement on a new membership. If it is set, adaptive failure detection adds it to
     * {@code token}.
     */
    public static final Key CONSENSUS = TIMERS.add(Key.number("totem.consensus").defaultIs("token timeout × 1.2"));

    /** The delay before an idle ring probes for other rings. */
    public static final Key MERGE = TIMERS.add(Key.number("totem.merge", 200));

    /**
     * Unless this is 0, the token already counts as lost after this number × {@code token_retransmit} +
     * {@code max_network_delay}, provided that this is less than the token timeout.
     */
    public static final Key HEARTBEAT_FAILURES_ALLOWED = TIMERS.add(Key.number("totem.heartbeat_failures_allowed", 0));

    /** Part of the shorter timeout that {@code heartbeat_failures_allowed} enables. */
    public static final Key MAX_NETWORK_DELAY = TIMERS.add(Key.number("totem.max_network_delay", 50));

    public static final KeyTable FLOW_CONTROL = new KeyTable("totem-flow-control", "totem");

    /** The messages that all members may send in one token rotation. */
    public static final Key WINDOW_SIZE = FLOW_CONTROL.add(Key.number("totem.window_size", 50));

    /** The messages that one member may send per token visit. */
    public static final Key MAX_MESSAGES = FLOW_CONTROL.add(Key.number("totem.max_messages", 17));

    /** The token visits before a missing message is requested. */
    public static final Key MISS_COUNT_CONST = FLOW_CONTROL.add(Key.number("totem.miss_count_const", 5));

    /** The token visits without progress before a new ring forms. */
    public static final Key FAIL_RECV_CONST = FLOW_CONTROL.add(Key.number("totem.fail_recv_const", 2500));

    /** The token visits without a message before the ring is idle. */
    public static final Key SEQNO_UNCHANGED_CONST = FLOW_CONTROL.add(Key.number("totem.seqno_unchanged_const", 30));

    /** With {@code yes}, the token is not held during retransmissions. */
    public static final Key CANCEL_TOKEN_HOLD_ON_RETRANSMIT =
            FLOW_CONTROL.add(Key.text("totem.cancel_token_hold_on_retransmit", "no"));

    public static final KeyTable KNET = new KeyTable("totem-knet", "totem");

    /** How redundant links are used: {@code passive}, {@code active} or {@code rr}. */
    public static final Key LINK_MODE =
            KNET.add(Key.text("totem.link_mode", "passive").onReload(Key.Reload.RESTART));

    /** Whether packets from addresses outside the nodelist are dropped. */
    public static final Key BLOCK_UNLISTED_IPS = KNET.add(Key.text("totem.block_unlisted_ips", "yes"));

    /** A fixed data MTU of up to 65507 bytes. With 0, the node discovers it. */
    public static final Key KNET_MTU = KNET.add(Key.number("totem.knet_mtu", 0));

    /** The seconds between path MTU discoveries, at most 86400. */
    public static final Key KNET_PMTUD_INTERVAL = KNET.add(Key.number("totem.knet_pmtud_interval", 30));

    /** The compression algorithm. To turn compression off, remove the key; as in Corosync, {@code none} is rejected. */
    public static final Key KNET_COMPRESSION_MODEL = KNET.add(Key.text("totem.knet_compression_model"));

    /** Smaller packets are not compressed. 0 means 100 bytes. */
    public static final Key KNET_COMPRESSION_THRESHOLD = KNET.add(Key.number("totem.knet_compression_threshold", 0));

    /** The level that is passed to the compression library. */
    public static final Key KNET_COMPRESSION_LEVEL = KNET.add(Key.number("totem.knet_compression_level", 0));

    private TotemKeys() {}
}
