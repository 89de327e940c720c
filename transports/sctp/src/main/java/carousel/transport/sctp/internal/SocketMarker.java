package carousel.transport.sctp.internal;

import carousel.api.internal.SocketMarks;
import carousel.api.internal.SubsystemLog;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Applies {@code totem.ip_dscp} and the socket priority, for which the JDK's SCTP has no options. Thread-safe. */
final class SocketMarker {
    private static final Logger LOG = SubsystemLog.of("KNET");
    private static final int TOS_LOW_DELAY = 0x10;
    private static final int DSCP_SHIFT = 2;

    private final Supplier<@Nullable SocketMarks> service;
    private final int ipDscp;
    private final AtomicBoolean isFailureLogged = new AtomicBoolean();

    SocketMarker(Supplier<@Nullable SocketMarks> service, TransportSettings settings) {
        this.service = service;
        ipDscp = settings.ipDscp();
    }

    /** Sets the DSCP and priority of the sockets bound to an address. A failure is harmless and is logged once. */
    void apply(InetSocketAddress local) {
        SocketMarks marks = service.get();
        try {
            if (marks != null) {
                marks.mark(SocketMarks.SCTP, local, ipDscp == 0 ? TOS_LOW_DELAY : ipDscp << DSCP_SHIFT);
            } else if (ipDscp != 0) {
                logFailure(local, "the bundle carousel.native is not running");
            }
        } catch (IOException e) {
            logFailure(local, String.valueOf(e.getMessage()));
        }
    }

    private void logFailure(InetSocketAddress local, String reason) {
        if (!isFailureLogged.getAndSet(true)) {
            LOG.warn("transport: SCTP packets from {} are sent without ip_dscp and priority: {}", local, reason);
        }
    }
}
