package carousel.itest.satellites;

import carousel.api.config.ClusterConfiguration;
import carousel.itest.support.SatelliteHost;
import carousel.itest.support.TestSatellite;
import carousel.loop.internal.NodeEventLoop;
import carousel.satellite.link.LinkSecurity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs any number of satellites on one loop, with the product's classes but without OSGi. */
public final class LocalSatellites implements SatelliteHost {
    private final NodeEventLoop loop = new NodeEventLoop();
    private final SharedReads reads = new SharedReads(loop);
    private @Nullable LinkSecurity security;

    @Override
    public void open(byte[] key) {
        try {
            security = new LinkSecurity(key, LinkSecurity.Role.SATELLITE);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The satellites have no key: " + e.getMessage(), e);
        }
    }

    /** Gives stopped satellites the join secret or the certificates of a configuration. */
    public static void useCredentials(List<TestSatellite> satellites, ClusterConfiguration configuration)
            throws IOException, GeneralSecurityException {
        LinkSecurity credentials = LinkSecurity.of(configuration, LinkSecurity.Role.SATELLITE);
        satellites.forEach(satellite -> ((LocalSatellite) satellite).useCredentials(credentials));
    }

    /** Returns the IP address of a satellite, which its certificate must name. */
    public static String address(TestSatellite satellite) {
        return ((LocalSatellite) satellite).address().getAddress().getHostAddress();
    }

    @Override
    public TestSatellite add(Place place) {
        LinkSecurity opened = security;
        if (opened == null) {
            throw new IllegalStateException("The satellites have no key yet.");
        }
        return new LocalSatellite(place, loop, opened, reads);
    }

    /** Returns the loop that all satellites share. */
    NodeEventLoop loop() {
        return loop;
    }

    @Override
    public void close() {
        loop.close();
    }
}
