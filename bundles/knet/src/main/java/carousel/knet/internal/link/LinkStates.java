package carousel.knet.internal.link;

import carousel.api.knet.Knet;
import carousel.api.knet.KnetListener;
import carousel.api.knet.LinkPolicy;
import carousel.api.loop.EventLoop;
import carousel.knet.internal.CurrentSettings;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.wire.Data;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes links up and down and draws the consequences: active links, reachability, data MTU (knet-wire 4.4, 5.2). */
public final class LinkStates {
    private static final Logger LOG = LoggerFactory.getLogger("KNET");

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

    /** How many bytes of data a fragment carries now. */
    public int dataMtuBytes() {
        return dataMtuBytes;
    }

    public boolean isAnyReachable() {
        return reachableHosts > 0;
    }

    /** Takes a link up that has proved itself. */
    public void up(Link link) {
        LOG.info("rx: host: {} link: {} is up", link.host.id, link.number);
        LOG.info("link: Resetting MTU for link {} because host {} joined", link.number, link.host.id);
        link.wentUp(loop.nanoTime());
        restartMtuDiscovery(link);
        usableLinksChanged(link.host);
        listener.linkChanged(link.host.id, link.number, true);
    }

    /** Takes a link down, because its heartbeat failed or its transport left; one that is down stays so. */
    public void down(Link link) {
        link.pathMtu.abort();
        if (link.wentDown(loop.nanoTime())) {
            LOG.info("link: host: {} link: {} is down", link.host.id, link.number);
            link.host.exitDetector.linkWentDown(link.number);
            usableLinksChanged(link.host);
            link.clearPeerAddress();
            listener.linkChanged(link.host.id, link.number, false);
        }
    }

    /** Switches a link on or off; on counts as one down, as in libknet (knet-wire 4.4). */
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

    /** Takes what the search for a link's MTU found. */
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

    /** Keeps data from a link for which the search found no MTU. */
    void mtuNotFound(Link link) {
        boolean validBefore = link.mtu.isValid();
        link.mtu.notFound();
        LOG.warn("pmtud: PMTUD failed for host: {} link: {}", link.host.id, link.number);
        mtuSettled(link, validBefore);
    }

    /**
     * Notes that a packet was too long for the transport, and no probe under way. If it may have been data, smaller ones are sent until
     * the path was searched again; a longer one was a probe that the transport reported late or twice.
     */
    public void packetTooLong(Link link, int packetSizeBytes) {
        int maxDataPacketBytes = crypto.overhead().encryptedBytes(Data.HEADER_BYTES + dataMtuBytes);
        if (packetSizeBytes <= maxDataPacketBytes && !settings.isMtuManual()) {
            link.mtu.markUnknown();
            link.pathMtu.force();
            updateDataMtu();
        }
    }

    /** Searches all MTUs again, because packets are sealed another way, or the search has other settings. */
    public void rediscoverMtus() {
        for (Host host : hosts.all()) {
            for (int number = 0; number < Knet.MAX_LINKS; number++) {
                Link link = host.link(number);
                if (link != null) {
                    link.resetMtu(crypto.overhead());
                    restartMtuDiscovery(link);
                }
            }
            selectActiveLinks(host, false);
        }
        updateDataMtu();
    }

    /** Chooses anew among the links of a host of which one became usable or useless, and tells the listener. */
    public void usableLinksChanged(Host host) {
        selectActiveLinks(host, true);
    }

    /** Chooses the active links of a host. Like libknet, logs the best one whenever a link changed, also when it still is the best. */
    private void selectActiveLinks(Host host, boolean linksChanged) {
        boolean reachableBefore = host.isReachable();
        Link bestBefore = host.active(0);
        LinkPolicy policy = settings.get().policy();
        host.chooseActive(policy);
        boolean reachable = host.isReachable();
        if (!reachable) {
            host.reset();
            // A host that was just added has no active links either, which is not a fault.
            if (reachableBefore) {
                LOG.warn("host: host: {} has no active links", host.id);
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
        } else {
            LOG.info("host: host: {} has {} active links", host.id, host.activeCount());
        }
        updateDataMtu();
        if (reachable != reachableBefore) {
            reachableHosts += reachable ? 1 : -1;
            host.exitDetector.reachabilityChanged(reachable);
            listener.reachabilityChanged(host.id, reachable);
        }
    }

    /** Looks, once a heartbeat, whether the process of the host has ended. */
    void checkProcessExit(Host host) {
        host.countHeartbeat();
        if (host.exitDetector.countHeartbeat()) {
            LOG.info("host: host: {} refuses packets and is silent: its process has ended", host.id);
            listener.hostGone(host.id);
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
        for (Host host : hosts.all()) {
            for (int number = 0; number < Knet.MAX_LINKS; number++) {
                Link link = host.link(number);
                if (link != null && link.isUsable()) {
                    smallest = Math.min(smallest, link.mtu.effectiveDataMtuBytes(crypto.overhead()));
                }
            }
        }
        int mtu = smallest == Integer.MAX_VALUE ? crypto.overhead().safeMinimumDataMtu() : smallest;
        if (mtu != dataMtuBytes) {
            dataMtuBytes = mtu;
            if (mtu == crypto.overhead().safeMinimumDataMtu()) {
                LOG.debug("pmtud: Global data MTU is the minimum until the links are searched: {}", mtu);
            } else { // libknet says no word of the former
                LOG.info("pmtud: Global data MTU changed to: {}", mtu);
            }
            listener.dataMtuChanged(mtu);
        }
    }
}
