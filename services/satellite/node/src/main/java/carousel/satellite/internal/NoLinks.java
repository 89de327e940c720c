package carousel.satellite.internal;

import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.AccessRule;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.Knet;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkPolicy;
import carousel.api.knet.LinkSettings;
import carousel.api.knet.LinkStatus;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A link manager that does nothing. A satellite has no cluster links; only its parent connects to it. */
final class NoLinks implements Knet {
    @Override
    public void addHost(int hostId, String name) {}

    @Override
    public void removeHost(int hostId) {}

    @Override
    public void addLink(int hostId, LinkSettings settings) {}

    @Override
    public void updateLink(int hostId, LinkSettings settings) {}

    @Override
    public void setLinkEnabled(int hostId, int linkNumber, boolean enabled) {}

    @Override
    public void removeLink(int hostId, int linkNumber) {}

    @Override
    public void setAccessLists(boolean enabled) {}

    @Override
    public void setAccessList(int hostId, int linkNumber, List<AccessRule> rules) {}

    @Override
    public void setPolicy(LinkPolicy policy) {}

    @Override
    public void setPathMtu(long intervalMillis, int manualMtuBytes) {}

    @Override
    public void setCompression(@Nullable CompressionSettings settings) {}

    @Override
    public void setCrypto(int slot, @Nullable CryptoSettings settings) {}

    @Override
    public void useCrypto(int slot) {}

    @Override
    public void setClearTrafficAllowed(boolean allowed) {}

    @Override
    public void broadcast(ByteBuffer message, boolean loopback) {}

    @Override
    public void unicast(int hostId, ByteBuffer message) {}

    /** Returns a channel that discards all messages. */
    @Override
    public Channel openChannel(int number, ChannelListener listener) {
        return new Channel() {
            @Override
            public void broadcast(ByteBuffer message) {}

            @Override
            public void unicast(int hostId, ByteBuffer message) {}

            @Override
            public void close() {}
        };
    }

    @Override
    public int dataMtuBytes() {
        return 0;
    }

    @Override
    public List<LinkStatus> links() {
        return List.of();
    }

    @Override
    public KnetStatistics statistics() {
        return KnetStatistics.NONE;
    }

    @Override
    public void clearStatistics() {}

    @Override
    public void close() {}
}
