package carousel.api.internal.knet;

import carousel.api.crypto.CryptoSettings;
import carousel.api.knet.Channel;
import carousel.api.knet.ChannelListener;
import carousel.api.knet.CompressionSettings;
import carousel.api.knet.KnetStatistics;
import carousel.api.knet.LinkPolicy;
import carousel.api.knet.LinkStatus;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adapts {@link Links} to {@link Knet}. Knet-only methods do nothing, as do all methods if the links are null. */
final class LinksAdapter implements Knet {
    private static final Channel DISCARDING_CHANNEL = new Channel() {
        @Override
        public boolean isSupported() {
            return false;
        }

        @Override
        public void broadcast(ByteBuffer message) {}

        @Override
        public void unicast(int hostId, ByteBuffer message) {}

        @Override
        public void close() {}
    };

    private final @Nullable Links links;
    private final Map<Integer, Function<ChannelListener, Channel>> channels;

    LinksAdapter(@Nullable Links links, Map<Integer, Function<ChannelListener, Channel>> channels) {
        this.links = links;
        this.channels = Map.copyOf(channels);
    }

    @Override
    public void addHost(int hostId, String name) {
        if (links != null) {
            links.addHost(hostId, name);
        }
    }

    @Override
    public void removeHost(int hostId) {
        if (links != null) {
            links.removeHost(hostId);
        }
    }

    @Override
    public void addLink(int hostId, LinkSettings settings) {
        if (links != null) {
            links.addLink(hostId, settings);
        }
    }

    @Override
    public void removeLink(int hostId, int linkNumber) {
        if (links != null) {
            links.removeLink(hostId, linkNumber);
        }
    }

    @Override
    public void setAccessLists(boolean enabled) {
        if (links != null) {
            links.setAccessLists(enabled);
        }
    }

    @Override
    public void broadcast(ByteBuffer message, boolean loopback) {
        if (links != null) {
            links.broadcast(message, loopback);
        }
    }

    @Override
    public void unicast(int hostId, ByteBuffer message) {
        if (links != null) {
            links.unicast(hostId, message);
        }
    }

    @Override
    public void clearStatistics() {
        if (links != null) {
            links.clearStatistics();
        }
    }

    @Override
    public void close() {
        if (links != null) {
            links.close();
        }
    }

    @Override
    public int dataMtuBytes() {
        return links == null ? 0 : links.dataMtuBytes();
    }

    @Override
    public List<LinkStatus> links() {
        return links == null ? List.of() : links.links();
    }

    @Override
    public KnetStatistics statistics() {
        return KnetStatistics.NONE;
    }

    @Override
    public Channel openChannel(int number, ChannelListener listener) {
        Function<ChannelListener, Channel> opener = channels.get(number);
        return opener == null ? DISCARDING_CHANNEL : opener.apply(listener);
    }

    @Override
    public void updateLink(int hostId, LinkSettings settings) {}

    @Override
    public void setLinkEnabled(int hostId, int linkNumber, boolean enabled) {}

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
}
