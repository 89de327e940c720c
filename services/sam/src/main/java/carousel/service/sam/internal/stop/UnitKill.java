package carousel.service.sam.internal.stop;

/** A unit that was killed before it had stopped. */
public record UnitKill(String unit, Killer killer) {
    /** The names are those of {@code note_kill} in {@code parts.sh}. */
    public enum Killer {
        /** The node or its guard has killed the unit. */
        NODE,
        /** systemd has killed the unit after its {@code TimeoutStopSec}. */
        SYSTEMD,
        /** systemd has ended a stop command that the unit marks as optional. The main process then exited by itself. */
        UNIT
    }
}
