package carousel.itests.hotswap;

import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;

/** A component in a copy of the UDP bundle. It offers that transport under the name that its settings specify. */
public final class ConfiguredTransport implements TransportProvider {
    private TransportProvider udp;
    private String name;

    public void activate(Map<String, ?> properties) throws ReflectiveOperationException {
        udp = Class.forName((String) properties.get("delegate"))
                .asSubclass(TransportProvider.class)
                .getConstructor()
                .newInstance();
        name = (String) properties.get("source");
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public int overheadBytes() {
        return udp.overheadBytes();
    }

    @Override
    public TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
            throws IOException {
        return udp.open(loop, local, settings, listener);
    }
}
