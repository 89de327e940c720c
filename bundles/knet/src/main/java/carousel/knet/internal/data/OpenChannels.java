package carousel.knet.internal.data;

import carousel.api.internal.knet.Knet;
import carousel.api.knet.ChannelListener;
import org.jspecify.annotations.Nullable;

/** The open channels other than the ring's. */
public final class OpenChannels {
    /** The ring's channel. Corosync uses another channel only for its virtual network interface (nozzle). */
    public static final int RING = 0;

    private final @Nullable ChannelListener[] listeners = new @Nullable ChannelListener[Knet.MAX_CHANNELS];

    public void open(int number, ChannelListener listener) {
        if (number <= RING || number >= Knet.MAX_CHANNELS) {
            throw new IllegalArgumentException(
                    "There is no channel " + number + ", expected 1 to " + (Knet.MAX_CHANNELS - 1) + ".");
        }
        if (listeners[number] != null) {
            throw new IllegalStateException("Channel " + number + " is already open.");
        }
        listeners[number] = listener;
    }

    public void close(int number) {
        listeners[number] = null;
    }

    /** Returns the channel's listener, or null if the channel is not open or the number is out of range. */
    @Nullable
    ChannelListener listener(int number) {
        return number > RING && number < Knet.MAX_CHANNELS ? listeners[number] : null;
    }
}
