package carousel.ipc.internal.server;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.common.log.Futures;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket on which a connection was set up. It stays open for the life of the connection and notifies the client of
 * events in shared memory, with one byte per event (ipc-wire 2.3). The bytes of one event loop iteration are written
 * together.
 */
final class SetupChannel implements ClientConnection.Setup {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final ByteBuffer BYTES = ByteBuffer.allocateDirect(1024);

    private final EpollDomainSocketChannel channel;
    private final EventLoop loop;
    private final LoopTimer retryTimer;
    private final Runnable announce = this::announce;
    private long pendingBytes;
    private boolean announcing;

    SetupChannel(EpollDomainSocketChannel channel, EventLoop loop) {
        this.channel = channel;
        this.loop = loop;
        retryTimer = loop.newTimer(announce);
    }

    @Override
    public void announceEvent() {
        pendingBytes++;
        if (!announcing) {
            announcing = true;
            loop.execute(announce);
        }
    }

    private void announce() {
        if (!channel.isOpen()) {
            return;
        }
        try {
            while (pendingBytes > 0) {
                int written = channel.fd().write(BYTES, 0, (int) Math.min(pendingBytes, BYTES.capacity()));
                if (written <= 0) { // the socket is full; retry the remaining bytes later
                    retryTimer.start(RETRY_DELAY_NANOS);
                    return;
                }
                pendingBytes -= written;
            }
            announcing = false;
        } catch (IOException e) {
            LOG.debug("A client has disconnected: {}", e.toString());
            Futures.ignore(channel.close());
        }
    }

    @Override
    public void close() {
        retryTimer.cancel();
        Futures.ignore(channel.close());
    }
}
