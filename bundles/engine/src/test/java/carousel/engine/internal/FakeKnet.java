package carousel.engine.internal;

import carousel.api.crypto.CryptoSettings;
import carousel.api.internal.knet.AccessRule;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.knet.KnetListener;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkPolicy;
import carousel.api.knet.LinkStatus;
import carousel.api.loop.EventLoop;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A link manager that records its calls. */
public final class FakeKnet implements Knet, KnetFactory {
    private final List<String> log;
    private @Nullable KnetListener listener;

    /** Calls whose log entry starts with this prefix are rejected. */
    public @Nullable String rejected;

    /** The result of {@link #links}. */
    List<LinkStatus> links = List.of();

    public FakeKnet(List<String> log) {
        this.log = log;
    }

    private void record(String what) {
        log.add(what);
        if (rejected != null && what.startsWith(rejected)) {
            throw new IllegalArgumentException(what + " is refused");
        }
    }

    @Override
    public Knet open(KnetSettings settings, EventLoop loop, KnetListener knetListener) {
        log.add("knet open");
        listener = knetListener;
        return this;
    }

    KnetListener listener() {
        KnetListener opened = listener;
        if (opened == null) {
            throw new AssertionError("knet was not opened");
        }
        return opened;
    }

    @Override
    public void addHost(int hostId, String name) {
        log.add("host " + hostId + " " + name);
    }

    @Override
    public void removeHost(int hostId) {
        log.add("no host " + hostId);
    }

    @Override
    public void addLink(int hostId, LinkSettings settings) {
        log.add("link " + hostId + " " + settings.linkNumber() + " " + settings.transport() + " " + settings.local()
                + " to " + settings.remote() + " priority " + settings.priority() + " ping "
                + settings.pingIntervalMillis() + "/" + settings.pingTimeoutMillis() + "/" + settings.pingPrecision()
                + "/" + settings.pongCount());
    }

    @Override
    public void removeLink(int hostId, int linkNumber) {
        log.add("no link " + hostId + " " + linkNumber);
    }

    @Override
    public void updateLink(int hostId, LinkSettings settings) {
        log.add("update link " + hostId + " " + settings.linkNumber());
    }

    @Override
    public void setLinkEnabled(int hostId, int linkNumber, boolean enabled) {
        log.add("enable link " + hostId + " " + linkNumber + " " + enabled);
    }

    @Override
    public void setAccessLists(boolean enabled) {
        log.add("access lists " + enabled);
    }

    @Override
    public void setAccessList(int hostId, int linkNumber, List<AccessRule> rules) {
        log.add("access list " + hostId + " " + linkNumber + " " + rules);
    }

    @Override
    public void setPolicy(LinkPolicy policy) {
        log.add("policy " + policy);
    }

    @Override
    public void setPathMtu(long intervalMillis, int manualMtuBytes) {
        log.add("path mtu " + intervalMillis + " " + manualMtuBytes);
    }

    @Override
    public void setCompression(@Nullable CompressionSettings settings) {
        record("compression " + settings);
    }

    @Override
    public void setCrypto(int slot, @Nullable CryptoSettings settings) {
        record("crypto " + slot + " " + settings);
    }

    @Override
    public void useCrypto(int slot) {
        log.add("use crypto " + slot);
    }

    @Override
    public void setClearTrafficAllowed(boolean allowed) {
        log.add("clear traffic " + allowed);
    }

    @Override
    public void clearStatistics() {
        log.add("clear statistics");
    }

    @Override
    public void broadcast(ByteBuffer message, boolean loopback) {
        log.add("broadcast " + loopback);
    }

    @Override
    public void unicast(int hostId, ByteBuffer message) {
        log.add("unicast " + hostId);
    }

    @Override
    public Channel openChannel(int number, ChannelListener listener) {
        throw new AssertionError("not asked for");
    }

    @Override
    public int dataMtuBytes() {
        return 1397;
    }

    @Override
    public List<LinkStatus> links() {
        return links;
    }

    @Override
    public KnetStatistics statistics() {
        return KnetStatistics.NONE;
    }

    @Override
    public void close() {
        log.add("knet close");
    }
}
