package carousel.knet.internal.link;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.knet.KnetListener;
import carousel.api.knet.LinkPolicy;
import carousel.api.loop.EventLoop;
import carousel.knet.internal.CurrentSettings;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.wire.Data;
import org.slf4j.Logger;

/** Brings links up and down, and updates the active links, reachability and data MTU (knet-wire 4.4, 5.2). */
public final class LinkStates {
    private static final Logger LOG = SubsystemLog.of("KNET");
    private static final Logger ROUTINE_LOG = SubsystemLog.ofRoutine("KNET");

    private final EventLoop loop;
    private final CurrentSettings settings;
    private final HostTable hosts;
    private final CryptoSlots crypto;
    private final KnetListener listener;
    private int dataMtuBytes;
    private int reachableHosts;

    public LinkStates(
            EventLoop loop, CurrentSettings settings, HostTable hosts, CryptoSlots crypto, KnetListener listener) {
        this.loop = loop;
        this.settings = settings;
        this.hosts = hosts;
        this.crypto = crypto;
        this.listener = listener;
        this.dataMtuBytes = crypto.overhead().safeMinimumDataMtu();
    }

    /** Returns the current maximum payload of a packet. */
    public int dataMtuBytes() {
        return dataMtuBytes;
    }

    public boolean isAnyReachable() {
        return reachableHosts > 0;
    }

    /** Marks a link as up, once it has answered enough pings. */
    public void up(Link link) {
        LOG.info("rx: host: {} link: {} is up", link.host.id, link.number);
        LOG.info("link: Resetting MTU for link {} because host {} joined", link.number, link.host.id);
        link.wentUp(loop.nanoTime());
        restartMtuDiscovery(link);
        usableLinksChanged(link.host);
        listener.linkChanged(link.host.id, link.number, true);
    }

    /** Takes a link down because its heartbeat failed or its transport was removed. It may already be down. */
    public void down(Link link) {
        link.pathMtu.abort();
        if (link.wentDown(loop.nanoTime())) {
            LOG.info("link: host: {} link: {} is down", link.host.id, link.number);
            usableLinksChanged(link.host);
            link.clearPeerAddress();
            listener.linkChanged(link.host.id, link.number, false);
        }
    }

    /** Enables or disables a link. As in libknet, enabling counts as one down event (knet-wire 4.4). */
    public void switchTo(Link link, boolean on) {
        if (link.isSwitchedOn() == on) {
            return;
        }
        link.switchTo(on);
        if (on) {
            link.counters.wentDown(loop.nanoTime());
        } else {
            down(link);
        }
    }

    /** Keeps a link up whose transport has been replaced. The new one may have another MTU. */
    public void transportReplaced(Link link) {
        restartMtuDiscovery(link);
        selectActiveLinks(link.host, false);
    }

    /** Applies the result of path MTU discovery. */
    void mtuFound(Link link, int foundBytes) {
        int before = link.mtu.dataMtuBytes();
        boolean validBefore = link.mtu.isValid();
        link.mtu.found(foundBytes, crypto.overhead());
        if (!link.mtu.isValid()) {
            LOG.warn(
                    "pmtud: Invalid MTU detected for host: {} link: {} mtu: {}", link.host.id, link.number, foundBytes);
        } else if (before != foundBytes) {
            LOG.info(
                    "pmtud: PMTUD link change for host: {} link: {} from {} to {}",
                    link.host.id,
                    link.number,
                    before,
                    foundBytes);
        }
        mtuSettled(link, validBefore);
    }

    /** Stops sending data on a link for which path MTU discovery failed. */
    void mtuNotFound(Link link) {
        boolean validBefore = link.mtu.isValid();
        link.mtu.notFound();
        LOG.warn("pmtud: PMTUD failed for host: {} link: {}", link.host.id, link.number);
        mtuSettled(link, validBefore);
    }

    /**
     * Handles a packet that the transport rejected as too long, unless it is the current MTU probe. If a data packet
     * can have that size, the link falls back to the safe minimum MTU until the next discovery. A larger packet must be
     * an earlier probe, and is ignored.
     */
    public void packetTooLong(Link link, int packetSizeBytes) {
        int maxDataPacketBytes = crypto.overhead().encryptedBytes(Data.HEADER_BYTES + dataMtuBytes);
        if (packetSizeBytes <= maxDataPacketBytes && !settings.isMtuManual()) {
            link.mtu.markUnknown();
            link.pathMtu.force();
            updateDataMtu();
        }
    }

    /** Restarts path MTU discovery on all links, because the encryption or the discovery settings have changed. */
    public void rediscoverMtus() {
        for (PeerHost host : hosts.all()) {
            for (Link link : host.links()) {
                link.resetMtu(crypto.overhead());
                restartMtuDiscovery(link);
            }
            selectActiveLinks(host, false);
        }
        updateDataMtu();
    }

    /** Selects a host's active links again after a link or the relay was taken into or out of use. */
    public void routeChanged(PeerHost host) {
        selectActiveLinks(host, false);
    }

    /** Lowers the MTU of a link that drops full-size packets. If that is impossible, marks the link as failing. */
    public void largePacketsLost(Link link) {
        boolean canShrink =
                !settings.isMtuManual() && dataMtuBytes > crypto.overhead().safeMinimumDataMtu();
        if (!link.largePackets.isBlocked()) {
            LOG.warn(
                    "pmtud: host: {} link: {} answers pings but drops packets with {} bytes of data; {}."
                            + " Check the MTU of the interfaces and switches on the path",
                    link.host.id,
                    link.number,
                    dataMtuBytes,
                    canShrink ? "sending smaller packets" : "using another path if there is one");
        }
        if (canShrink) {
            link.largePackets.restart();
            link.mtu.setLimitSilent(true);
            restartMtuDiscovery(link);
            updateDataMtu();
        } else {
            link.largePackets.block();
        }
    }

    /** Selects a host's active links again after one became usable or unusable, and notifies the listener. */
    public void usableLinksChanged(PeerHost host) {
        selectActiveLinks(host, true);
    }

    /**
     * Selects a host's active links. Like libknet, it logs the best link after every link change, even if that link is
     * the same.
     */
    private void selectActiveLinks(PeerHost host, boolean linksChanged) {
        boolean reachableBefore = host.wasReachable;
        Link bestBefore = host.active(0);
        LinkPolicy policy = settings.get().policy();
        host.chooseActive(policy);
        boolean reachable = host.isReachable();
        host.wasReachable = reachable;
        if (!reachable) {
            host.reset();
            // A host that was just added has no active links either, and neither has one that this node removes.
            if (reachableBefore && host.hasEnabledLink()) {
                ROUTINE_LOG.warn("host: host: {} has no active links", host.id);
            } else {
                LOG.info("host: host: {} has no active links", host.id);
            }
        } else if (policy == LinkPolicy.PASSIVE) {
            Link best = host.active(0);
            if (best != null && (linksChanged || best != bestBefore)) {
                LOG.info(
                        "host: host: {} (passive) best link: {} (pri: {})",
                        host.id,
                        best.number,
                        best.settings().priority());
            }
        } else if (host.activeCount() > 0) {
            LOG.info("host: host: {} has {} active links", host.id, host.activeCount());
        }
        updateDataMtu();
        if (reachable != reachableBefore) {
            reachableHosts += reachable ? 1 : -1;
            listener.reachabilityChanged(host.id, reachable);
        }
    }

    private void restartMtuDiscovery(Link link) {
        link.mtu.markUnknown();
        link.pathMtu.abort();
        if (settings.isMtuManual()) {
            link.mtu.found(
                    crypto.overhead().dataMtu(settings.get().manualMtuBytes() - link.headersBytes()),
                    crypto.overhead());
        } else {
            link.pathMtu.force();
        }
    }

    private void mtuSettled(Link link, boolean validBefore) {
        if (link.mtu.isValid() != validBefore) {
            usableLinksChanged(link.host);
        } else {
            updateDataMtu();
        }
    }

    private void updateDataMtu() {
        int smallest = Integer.MAX_VALUE;
        for (PeerHost host : hosts.all()) {
            for (Link link : host.links()) {
                if (link.isUsable()) {
                    smallest = Math.min(smallest, link.mtu.effectiveDataMtuBytes(crypto.overhead()));
                }
            }
        }
        int mtu = smallest == Integer.MAX_VALUE ? crypto.overhead().safeMinimumDataMtu() : smallest;
        if (mtu != dataMtuBytes) {
            dataMtuBytes = mtu;
            if (mtu == crypto.overhead().safeMinimumDataMtu()) {
                LOG.debug("pmtud: Global data MTU is the safe minimum until discovery finishes: {}", mtu);
            } else { // libknet also logs this change, but not a change to the safe minimum
                LOG.info("pmtud: Global data MTU changed to: {}", mtu);
            }
            listener.dataMtuChanged(mtu);
        }
    }
}
