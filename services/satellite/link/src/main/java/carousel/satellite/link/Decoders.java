package carousel.satellite.link;

import io.netty.channel.Channel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;

/** Netty's decoders of TLS records and of frames, which also reveal whether they wait for the rest of one. */
final class Decoders {
    static final class Records extends SslHandler {
        Records(SSLEngine engine) {
            super(engine, false, Handshakes.executor());
        }

        private boolean isWaiting() {
            return actualReadableBytes() > 0;
        }
    }

    static final class Frames extends LengthFieldBasedFrameDecoder {
        Frames(int maxFrameBytes) {
            super(maxFrameBytes, 0, FrameCodec.LENGTH_BYTES, 0, FrameCodec.LENGTH_BYTES);
        }

        private boolean isWaiting() {
            return actualReadableBytes() > 0;
        }
    }

    private Decoders() {}

    /**
     * Returns whether only a part of a frame has arrived. That is almost always so while the peer has a backlog,
     * because TCP then fills each packet, regardless of where a frame ends.
     */
    static boolean hasPartialFrame(Channel channel) {
        Records records = channel.pipeline().get(Records.class);
        Frames frames = channel.pipeline().get(Frames.class);
        return (records != null && records.isWaiting()) || (frames != null && frames.isWaiting());
    }
}
