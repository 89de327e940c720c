package carousel.service.sam.internal.stop;

/**
 * A unit that was killed before it had stopped.
 *
 * @param isBySystemd whether systemd ended it after its own timeout; otherwise the node or its guard killed it
 */
public record UnitKill(String unit, boolean isBySystemd) {}
