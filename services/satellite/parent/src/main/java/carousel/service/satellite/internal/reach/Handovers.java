package carousel.service.satellite.internal.reach;

import carousel.service.satellite.internal.roster.ParentGroup;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the satellites that this parent gives up, until the others know of it. Use it on the event loop only.
 */
public final class Handovers {
    private final Successors successors;

    /** The satellites that the next poll reports to the other parents as unreachable. */
    private final Set<Integer> unreached = new TreeSet<>();

    /** The satellites that this parent has declined since the last poll. */
    private final Set<Integer> declined = new TreeSet<>();

    public Handovers(Successors successors) {
        this.successors = successors;
    }

    /** Declines an assigned satellite if another parent is more likely to connect. Returns whether it has done so. */
    public boolean decline(int satellite, ParentGroup parents) {
        boolean isDeclined = successors.shouldDecline(satellite);
        if (isDeclined && declined.add(satellite)) {
            parents.send(Kind.UNABLE, 0, satellite);
        }
        return isDeclined;
    }

    /** Returns the satellites that were declined since the last call. If one is still assigned, decide again. */
    public List<Integer> takeDeclined() {
        List<Integer> taken = List.copyOf(declined);
        declined.clear();
        return taken;
    }

    /** Records that several attempts have failed, so that another parent should try. */
    public void giveUp(int satellite) {
        unreached.add(satellite);
    }

    /** Withdraws {@link #giveUp}, because the satellite has connected. */
    public void joined(int satellite) {
        unreached.remove(satellite);
    }

    /** Reports the satellites that this parent has given up. */
    public void flush(ParentGroup parents) {
        successors.passOn(unreached).forEach((satellite, next) -> parents.send(Kind.RELEASED, next, satellite));
        unreached.forEach(satellite -> parents.send(Kind.UNABLE, 0, satellite));
        unreached.clear();
    }
}
