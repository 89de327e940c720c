package carousel.api.internal.knet;

import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkPolicy;
import carousel.api.transport.LinkKeys;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A link manager, which corresponds to a libknet handle. It adds redundant links, encryption, compression and channels
 * to {@link Links}. Changing one host, link or setting does not interrupt the other links. Call it only on the event
 * loop. No method blocks.
 */
@ProviderType
public interface Knet extends Links {
    /** The maximum length of a message. */
    int MAX_MESSAGE_BYTES = 65_536;

    /** The number of links per host. They are numbered from 0. */
    int MAX_LINKS = 8;

    /** The number of channels. They are numbered from 0, which is the ring's channel. */
    int MAX_CHANNELS = 32;

    /** The number of crypto slots. They are numbered from 1. */
    int CRYPTO_SLOTS = 2;

    /** The slot number that selects unencrypted traffic. */
    int CLEAR = 0;

    /** Adapts plain {@link Links} to this interface. The methods that {@link Links} lacks have no effect. */
    static Knet of(Links links) {
        return new LinksAdapter(links, Map.of());
    }

    /** Returns a link manager for a node without links, such as a satellite. It discards all messages. */
    static Knet withoutLinks() {
        return withoutLinks(Map.of());
    }

    /**
     * Returns a link manager like {@link #withoutLinks()}, except that some channels use another connection.
     *
     * @param channels the functions that open those channels, by channel number
     */
    static Knet withoutLinks(Map<Integer, Function<ChannelListener, Channel>> channels) {
        return new LinksAdapter(null, channels);
    }

    /**
     * Changes the priority and heartbeat settings of a link, which stays up. A shorter timeout applies within a second
     * (knet-wire 4.2).
     *
     * @throws IllegalArgumentException if there is no such link, its transport or an address would change, or a setting
     *     is out of range
     */
    void updateLink(int hostId, LinkSettings settings);

    /**
     * Enables or disables a link. A disabled link goes down immediately and sends nothing.
     *
     * @throws IllegalArgumentException if there is no such link
     */
    void setLinkEnabled(int hostId, int linkNumber, boolean enabled);

    /**
     * Replaces the access list of a dynamic link. The first matching rule applies, and a packet that matches no rule is
     * dropped.
     *
     * @throws IllegalArgumentException if there is no such link, or it is static
     */
    void setAccessList(int hostId, int linkNumber, List<AccessRule> rules);

    /** Sets the link policy for all hosts. */
    void setPolicy(LinkPolicy policy);

    /**
     * Configures path MTU discovery and restarts it on all links.
     *
     * @param intervalMillis the time between discoveries, 1000 to 86400000
     * @param manualMtuBytes a fixed interface MTU of at most 65535, or 0 to use discovery
     * @throws IllegalArgumentException if a value is out of range
     */
    void setPathMtu(long intervalMillis, int manualMtuBytes);

    /**
     * Sets the compression of outgoing messages. Null disables it. Incoming messages can use any model.
     *
     * @throws IllegalArgumentException if the threshold is out of range or the model rejects the level; the previous
     *     settings stay in use
     */
    void setCompression(@Nullable CompressionSettings settings);

    /**
     * Configures a crypto slot. Null empties it. Incoming packets are decrypted with any configured slot. To change the
     * key without loss, configure the free slot on all nodes, select it on each node, and then empty the old slot
     * (knet-wire 2.6).
     *
     * @param slot 1 or 2
     * @throws IllegalStateException if outgoing packets use the slot
     * @throws IllegalArgumentException if there is no such slot, or providers exist and all reject the settings
     */
    void setCrypto(int slot, @Nullable CryptoSettings settings);

    /**
     * Selects the slot for outgoing packets and restarts path MTU discovery, even if the slot was already selected.
     *
     * @param slot 1, 2 or {@link #CLEAR}
     * @throws IllegalArgumentException if there is no such slot, or it is empty
     */
    void useCrypto(int slot);

    /** Sets the cluster keys for transports that authenticate their peers, for open links and later ones. */
    default void setLinkKeys(LinkKeys keys) {}

    /**
     * Sets whether a packet that no slot can decrypt is processed as unencrypted. Initially, this is allowed only if
     * {@link KnetSettings#crypto} is null.
     */
    void setClearTrafficAllowed(boolean allowed);

    /**
     * Opens a channel other than the ring's. Peers that have not opened the channel drop its messages.
     *
     * @param number 1 to 31
     * @throws IllegalArgumentException if the number is out of range
     * @throws IllegalStateException if the channel is already open
     */
    Channel openChannel(int number, ChannelListener listener);

    /** Returns the counters that do not belong to a single link. */
    KnetStatistics statistics();

    /** Returns the measurements of the paths to the peers, and the controls for probing and relaying. */
    default Connectivity connectivity() {
        return Connectivity.NONE;
    }
}
