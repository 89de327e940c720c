package carousel.knet.internal.endpoint;

import carousel.api.internal.knet.LinkSettings;
import carousel.api.loop.EventLoop;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportProvider;
import carousel.knet.internal.crypto.CryptoSlots;
import carousel.knet.internal.data.PacketReceiver;
import carousel.knet.internal.link.ControlSender;
import carousel.knet.internal.link.Link;
import carousel.knet.internal.link.LinkStates;
import carousel.knet.internal.provider.ProviderFailures;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The open local addresses of a link manager. All links with the same address and transport share one endpoint. */
public final class SharedEndpoints {
    private final EventLoop loop;
    private final PacketReceiver receiver;
    private final LinkStates linkStates;
    private final CryptoSlots crypto;
    private final InterfaceNumbers interfaces;
    private final int ipDscp;
    private final ControlSender control;
    private final ProviderFailures failures;

    /** Called for each link before its transport is released. */
    private final Consumer<Link> beforeClosing;

    private final List<SharedEndpoint> endpoints = new ArrayList<>();
    private List<TransportProvider> providers = List.of();
    private @Nullable LinkKeys keys;

    public SharedEndpoints(
            EventLoop loop,
            PacketReceiver receiver,
            LinkStates linkStates,
            CryptoSlots crypto,
            InterfaceNumbers interfaces,
            int ipDscp,
            ControlSender control,
            ProviderFailures failures,
            Consumer<Link> beforeClosing) {
        this.loop = loop;
        this.receiver = receiver;
        this.linkStates = linkStates;
        this.crypto = crypto;
        this.interfaces = interfaces;
        this.ipDscp = ipDscp;
        this.control = control;
        this.failures = failures;
        this.beforeClosing = beforeClosing;
    }

    /** Rejects a link that would mix static and dynamic links on one local address (knet-wire 4.5). */
    public void check(LinkSettings settings) {
        SharedEndpoint endpoint = find(settings);
        Boolean isDynamic = endpoint == null ? null : endpoint.isDynamic();
        if (isDynamic != null && isDynamic != settings.isDynamic()) {
            throw new IllegalArgumentException("The local address " + settings.local() + " has "
                    + (isDynamic ? "dynamic" : "static") + " links; a " + (isDynamic ? "static" : "dynamic")
                    + " link needs a different address or port.");
        }
    }

    /**
     * Returns the endpoint with the link's transport and local address, or null. Several interfaces can have the same
     * link-local address, so the interface must match too. If none does, the interface may have been renamed, and the
     * endpoint that already has a link with this link number is returned.
     */
    private @Nullable SharedEndpoint find(LinkSettings settings) {
        SharedEndpoint renamed = null;
        for (SharedEndpoint endpoint : endpoints) {
            if (endpoint.isAt(settings.transport(), settings.local())) {
                if (endpoint.isOnInterfaceOf(settings.local())) {
                    return endpoint;
                }
                if (endpoint.hasLink(settings.linkNumber())) {
                    renamed = endpoint;
                }
            }
        }
        return renamed;
    }

    public void add(Link link) {
        LinkSettings settings = link.settings();
        SharedEndpoint endpoint = find(settings);
        if (endpoint == null) {
            endpoint = new SharedEndpoint(
                    loop,
                    receiver,
                    linkStates,
                    crypto,
                    settings.transport(),
                    settings.local(),
                    interfaces,
                    ipDscp,
                    control,
                    failures);
            endpoints.add(endpoint);
            endpoint.useKeys(keys);
            endpoint.useProviders(providers, beforeClosing);
        }
        endpoint.add(link);
    }

    /** Disconnects a link, and closes its endpoint if it was the last one. */
    public void remove(Link link) {
        SharedEndpoint endpoint = find(link.settings());
        if (endpoint != null && endpoint.remove(link)) {
            endpoints.remove(endpoint);
            endpoint.close();
        }
    }

    public void useKeys(LinkKeys newKeys) {
        keys = newKeys;
        for (SharedEndpoint endpoint : List.copyOf(endpoints)) {
            endpoint.useKeys(newKeys);
        }
    }

    /** Returns a log message for each address whose transport has no provider. */
    public List<String> missingProviders() {
        return endpoints.stream()
                .flatMap(endpoint -> endpoint.missingProvider().stream())
                .toList();
    }

    /** Returns the names of the transports that a link needs and no provider offers. */
    public List<String> missingTransports() {
        return endpoints.stream()
                .filter(endpoint -> endpoint.provider() == null)
                .map(SharedEndpoint::transport)
                .distinct()
                .toList();
    }

    /** Returns why no link uses a provider, or an empty string if one does. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    public String reasonUnused(TransportProvider provider) {
        if (endpoints.stream().anyMatch(endpoint -> endpoint.provider() == provider)) {
            return "";
        }
        return endpoints.stream().anyMatch(endpoint -> endpoint.transport().equals(provider.name()))
                ? "open links keep another provider of this transport until its bundle stops"
                : "no link to another node has knet_transport: " + provider.name();
    }

    public void useProviders(List<TransportProvider> available) {
        providers = available;
        for (SharedEndpoint endpoint : List.copyOf(endpoints)) {
            endpoint.useProviders(available, beforeClosing);
        }
    }

    /** Returns whether a new transport has yet to bring back its links. */
    public boolean isOnTrial() {
        return endpoints.stream().anyMatch(SharedEndpoint::isOnTrial);
    }
}
