package carousel.config.internal.host;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.os.HostNames;
import carousel.api.internal.os.JvmResolver;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Resolves host names with the JVM's resolver, for a process that cannot call the C library. */
final class JvmHostNames implements HostNames {
    /** This system property is set only when the node has a JVM of its own. */
    private static final String HOME = "carousel.home";

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    @Override
    public List<InetAddress> addresses(String name) throws IOException {
        if (System.getProperty(HOME) != null) {
            disableDnsCache();
        }
        if (JvmResolver.cachesForever() && !hasWarned.getAndSet(true)) {
            SubsystemLog.of("MAIN")
                    .warn("The JVM caches host names forever, so this node cannot find a member's new address."
                            + " Set networkaddress.cache.ttl and networkaddress.cache.negative.ttl to 0 or more");
        }
        try {
            List<InetAddress> addresses = new ArrayList<>();
            for (InetAddress found : JvmResolver.addresses(name)) {
                addresses.add(withoutName(found));
            }
            return addresses;
        } catch (UnknownHostException e) {
            throw JvmResolver.isUnanswered(e) ? new IOException(e.getMessage(), e) : e;
        }
    }

    /**
     * Disables the JVM's DNS cache, which would keep answers for 30 s and failures for 10 s. The JVM reads these
     * properties when it resolves its first name.
     */
    private static void disableDnsCache() {
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }

    @Override
    public String name(InetAddress address) throws UnknownHostException {
        String name = withoutName(address).getCanonicalHostName();
        if (name.equals(address.getHostAddress())) {
            throw new UnknownHostException(name);
        }
        return name;
    }

    /**
     * Returns a copy of the address without its stored host name. The copy prints as a numeric address, and asking for
     * its name does a real reverse lookup.
     */
    static InetAddress withoutName(InetAddress address) throws UnknownHostException {
        return address instanceof Inet6Address six && six.getScopeId() != 0
                ? Inet6Address.getByAddress(null, six.getAddress(), six.getScopeId())
                : InetAddress.getByAddress(address.getAddress());
    }
}
