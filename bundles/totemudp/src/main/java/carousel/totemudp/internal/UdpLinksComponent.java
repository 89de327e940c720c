package carousel.totemudp.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.internal.SocketMarks;
import carousel.api.internal.knet.DirectLinksFactory;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetListener;
import carousel.api.loop.EventLoop;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Opens the {@code udp} or {@code udpu} link that {@code corosync.conf} describes. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE)
public final class UdpLinksComponent implements DirectLinksFactory {
    private static final KeyTable KEYS = new KeyTable("totem-interface", "totem.interface");

    /** The time to live or hop limit of multicast packets. */
    private static final Key TTL = KEYS.add(Key.number("ttl", 1).onReload(Key.Reload.RESTART));

    private static final int DSCP_SHIFT = 2;

    /** Sets the priority of sockets. Null if the C library cannot be called. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable SocketMarks marks;

    @Override
    public Knet open(ClusterConfiguration configuration, EventLoop loop, KnetListener listener) {
        int link = configuration.local().addresses().firstKey();
        InterfaceConfiguration settings =
                Objects.requireNonNull(configuration.interfaces().get(link));
        InetSocketAddress local =
                new InetSocketAddress(configuration.local().addresses().get(link), settings.port());
        String section = "totem.interface." + link + ".";
        LinkAddresses addresses = new LinkAddresses(
                local,
                group(configuration, section, local),
                Integer.parseInt(TTL.in(section).valueIn(configuration.keys())),
                configuration.knet().ipDscp() << DSCP_SHIFT);
        UdpLinks links = new UdpLinks(
                configuration,
                loop,
                listener,
                addresses,
                (current, receiver) -> new UdpSockets(current, marks, loop, receiver));
        links.open();
        return Knet.of(links);
    }

    /** Returns the multicast or broadcast address, or null for {@code udpu}, which sends a copy to each peer. */
    private static @Nullable InetSocketAddress group(
            ClusterConfiguration configuration, String section, InetSocketAddress local) {
        boolean isMulticast = "udp".equals(configuration.keys().get("totem.transport"));
        if (!isMulticast || !(configuration.map().get(section + "mcastaddr") instanceof CmapValue.StringValue text)) {
            return null;
        }
        if ("yes".equals(configuration.keys().get(section + "broadcast"))) {
            return new InetSocketAddress("255.255.255.255", local.getPort());
        }
        try {
            for (InetAddress address : InetAddress.getAllByName(text.text())) {
                if (address.getClass() == local.getAddress().getClass()) {
                    return new InetSocketAddress(address, local.getPort());
                }
            }
            throw new UnknownHostException("it has no address of the node's IP version");
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(
                    "mcastaddr " + text.text() + " cannot be resolved: " + e.getMessage(), e);
        }
    }

    /** Opens the sockets of a link. Tests substitute their own implementation. */
    @FunctionalInterface
    interface Opener {
        /**
         * Opens the sockets, which pass their datagrams to the receiver on the event loop.
         *
         * @throws IOException if an address cannot be used; the message begins with that address
         */
        DatagramSockets open(LinkAddresses addresses, DatagramSockets.Receiver receiver) throws IOException;
    }
}
