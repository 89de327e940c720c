package carousel.engine.internal.reload;

import carousel.api.internal.totem.FailoverSettings;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;

/** The keys of the section {@code totem} that only the engine reads. */
final class EngineKeys {
    static final KeyTable FAILOVER = new KeyTable("totem-failover", "totem");

    /**
     * {@code tolerant} survives the same pauses as Corosync, and {@code adaptive} fails over faster. {@code corosync}
     * selects Corosync's exact timing, without early retransmission, probing, relaying, quarantine and the lease.
     */
    static final Key FAILURE_DETECTION =
            FAILOVER.add(Key.text("totem.failure_detection").defaultIs("[by use](../operating/failure-detection.md)"));

    /** The milliseconds of healthy links before a quarantined node rejoins, at most 3600000. 0 disables quarantine. */
    static final Key QUARANTINE_TIME =
            FAILOVER.add(Key.number("totem.quarantine_time", FailoverSettings.DEFAULT_QUARANTINE_MILLIS));

    static final KeyTable PARKING = new KeyTable("totem-token-parking", "totem");

    /** Whether the token waits at the likely next sender between messages. A change needs no new ring. */
    static final Key TOKEN_PARKING = PARKING.add(Key.text("totem.token_parking", "yes"));

    private EngineKeys() {}
}
