package carousel.api.knet;

import carousel.api.crypto.CryptoSettings;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a link manager, apart from its hosts and links. All except the host id and the DSCP can be changed at
 * run time.
 *
 * @param hostId this node's id, 1 to 65535
 * @param policy how traffic is distributed over the links to a host ({@code totem.link_mode})
 * @param pmtudIntervalMillis the interval of path MTU discovery, 1000 to 86400000 ({@code totem.knet_pmtud_interval})
 * @param manualMtuBytes a fixed interface MTU of at most 65535, or 0 to use discovery ({@code totem.knet_mtu})
 * @param accessLists whether dynamic links enforce their access lists; static links always do ({@code
 *     totem.block_unlisted_ips})
 * @param ipDscp the differentiated services code point of outgoing packets, 0 to 63 ({@code totem.ip_dscp}); 0 selects
 *     low delay, as in libknet 1.25
 * @param compression the compression settings, or null for no compression
 * @param crypto the initial encryption settings, or null for unencrypted traffic. They are installed and activated in
 *     slot 1, and unencrypted packets are then rejected
 */
public record KnetSettings(
        int hostId,
        LinkPolicy policy,
        long pmtudIntervalMillis,
        int manualMtuBytes,
        boolean accessLists,
        int ipDscp,
        @Nullable CompressionSettings compression,
        @Nullable CryptoSettings crypto) {

    /**
     * Returns Corosync's defaults: no encryption or compression, passive link mode, unlisted addresses blocked, and
     * path MTU discovery every 30 seconds.
     */
    public static KnetSettings defaults(int hostId) {
        return new KnetSettings(hostId, LinkPolicy.PASSIVE, 30_000, 0, true, 0, null, null);
    }

    /** Returns a copy with a different link policy. */
    public KnetSettings withPolicy(LinkPolicy newPolicy) {
        return new KnetSettings(
                hostId, newPolicy, pmtudIntervalMillis, manualMtuBytes, accessLists, ipDscp, compression, crypto);
    }

    /** Returns a copy with different path MTU settings. */
    public KnetSettings withPathMtu(long newIntervalMillis, int newManualMtuBytes) {
        return new KnetSettings(
                hostId, policy, newIntervalMillis, newManualMtuBytes, accessLists, ipDscp, compression, crypto);
    }

    /** Returns a copy with access lists enabled or disabled. */
    public KnetSettings withAccessLists(boolean newAccessLists) {
        return new KnetSettings(
                hostId, policy, pmtudIntervalMillis, manualMtuBytes, newAccessLists, ipDscp, compression, crypto);
    }

    /** Returns a copy with a different DSCP. */
    public KnetSettings withIpDscp(int newIpDscp) {
        return new KnetSettings(
                hostId, policy, pmtudIntervalMillis, manualMtuBytes, accessLists, newIpDscp, compression, crypto);
    }

    /** Returns a copy with different compression settings. */
    public KnetSettings withCompression(@Nullable CompressionSettings newCompression) {
        return new KnetSettings(
                hostId, policy, pmtudIntervalMillis, manualMtuBytes, accessLists, ipDscp, newCompression, crypto);
    }

    /** Returns a copy with different encryption settings. */
    public KnetSettings withCrypto(@Nullable CryptoSettings newCrypto) {
        return new KnetSettings(
                hostId, policy, pmtudIntervalMillis, manualMtuBytes, accessLists, ipDscp, compression, newCrypto);
    }
}
