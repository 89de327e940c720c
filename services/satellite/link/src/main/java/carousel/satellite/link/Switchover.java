package carousel.satellite.link;

/**
 * Moves a {@link LinkChannel} to the socket of another one, without losing or reordering a frame. TLS 1.3 cannot
 * authenticate again on an open socket. Use only on the channels' thread.
 *
 * <pre>
 * parent                          satellite
 * Standby, Replacement    new-->
 *                         <--new  Probe
 * Switch                  old-->                 each end holds its later frames back
 *                         <--old  Switch
 * Switch, held frames     new-->
 *                         <--new  held frames    the satellite closes the old socket
 * </pre>
 */
public final class Switchover {
    private enum State {
        PREPARED,
        /** This end has sent the first {@link Frame.Switch}. */
        STARTED,
        /** This end has responded to the peer's {@link Frame.Switch}. */
        RESPONDED
    }

    private final LinkChannel active;
    private final LinkChannel next;
    private State state = State.PREPARED;

    private Switchover(LinkChannel active, LinkChannel next) {
        this.active = active;
        this.next = next;
    }

    /** Starts to replace the socket of {@code active}. Afterwards, {@code next} has the old socket. */
    public static void start(LinkChannel active, LinkChannel next) {
        Switchover switchover = prepare(active, next);
        switchover.state = State.STARTED;
        active.holdOutput();
    }

    /** Lets the peer start to replace the socket of {@code active}. An earlier replacement is closed. */
    public static void allow(LinkChannel active, LinkChannel next) {
        prepare(active, next);
        next.send(new Frame.Probe());
    }

    private static Switchover prepare(LinkChannel active, LinkChannel next) {
        Switchover earlier = active.switchover();
        if (earlier != null) {
            earlier.abandon();
        }
        Switchover switchover = new Switchover(active, next);
        active.setSwitchover(switchover);
        next.setSwitchover(switchover);
        next.setStandingBy(false);
        next.setIdleTimeout(active.idleTimeoutMillis());
        return switchover;
    }

    /** Handles a {@link Frame.Switch} on one of the two connections. */
    void received(LinkChannel from) {
        boolean isOld = from.equals(active);
        if (state == State.PREPARED && isOld) {
            state = State.RESPONDED;
            active.holdOutput();
        } else if (state == State.STARTED && isOld) {
            detach();
            next.send(new Frame.Switch());
            active.swapSockets(next); // the old socket stays open, because the peer still has it as its active one
        } else if (state == State.RESPONDED && !isOld) {
            detach();
            active.swapSockets(next);
            next.close("the connection has been replaced");
        } else {
            abandon();
        }
    }

    /** Closes the new connection, and also the active one if the peer may already have left it. */
    void abandon() {
        detach();
        next.close("the replacement of the connection failed");
        if (state != State.PREPARED) {
            active.close("the connection failed while it was being replaced");
        }
    }

    private void detach() {
        active.setSwitchover(null);
        next.setSwitchover(null);
    }
}
