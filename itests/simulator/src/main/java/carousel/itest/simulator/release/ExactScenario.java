package carousel.itest.simulator.release;

import java.util.List;

/**
 * The scenarios of the release criterion that allow no miss. Each provokes the case for which one rule exists, which
 * random seeds may reach too rarely.
 */
public enum ExactScenario {
    IDLE("traffic none"),
    CUT("at 20 partition 3"),
    SHORT_CUT("at 20 partition 3; at 22.6 heal"),
    SHORT_PAUSE("at 20 pause 3 2600 ms"),
    POWER_LOSS("at 20 poweroff 3"),
    SUSPEND("at 20 suspend 3 8000 ms"),
    /** The node is paused, so only its lease ends its quorum. */
    PAUSE_DURING_CUT("at 20 partition 3; at 20 pause 3 8000 ms"),
    DRIFTING_CLOCKS(
            "at 20 partition 3; at 20 pause 3 8000 ms; at 0 drift 1 +10%; at 0 drift 2 +10%; at 0 drift 3 -10%"),
    FREEZE_DURING_CUT("at 20 freeze 1 8000 ms; at 20 partition 1; at 28 heal"),
    RESTARTS_DURING_CUT(
            "set token_coefficient 0; set consensus 1000; at 25 partition 3; at 25 restart 1; at 25 restart 2"),
    EARLY_CONSENSUS_TIMEOUT("nodes 4; votes 1=2 2=1 3=1 4=1; set token_coefficient 0;"
            + " set consensus 1000; at 20 partition 3; at 20 pause 3 8000 ms; at 20 leave 4"),
    MERGE_DURING_CUT("daemons 2; set consensus 4400; seconds 55; at 20 partition 3; at 40 heal; at 40 partition 1"),
    CUT_OF_A_DAEMON("daemons 3; at 20 partition 3"),
    POWER_LOSS_AFTER_CUT("set quarantine_time 120000; seconds 60; at 20 partition 3; at 26 heal; at 30 poweroff 1"),
    SWITCH_OUTAGE("set quarantine_time 60000; at 20 partition 1 | 2 | 3; at 25 heal"),
    CUT_BY_DEFAULT("set failure_detection default; at 20 partition 3"),
    CUT_DURING_UPGRADE("older 1 2; at 20 partition 3"),
    /** Node 3's lease rests on node 1 alone, which then starts without the lease. */
    UPGRADE_DURING_CUT("set failure_detection tolerant; older 2 3; seconds 55; at 20 partition 2; at 40 heal;"
            + " at 40 partition 3; at 40 pause 3 12000 ms; at 40 crash 1; at 40 detection 1 default; at 40.1 start 1"),
    CLEAN_RESTART_DURING_CUT("seconds 45; at 20 partition 2; at 30 heal; at 30 partition 3; at 30 pause 3 8000 ms;"
            + " at 30 leave 1; at 30.2 start 1; traffic none"),
    RELOADS_DURING_CUT("set failure_detection tolerant; at 20 partition 3; at 20 pause 3 12000 ms;"
            + " at 20 detection 1 default; at 20 detection 2 default; at 0 drift 3 -10%");

    /** The seed of every run of these scenarios. */
    public static final long SEED = 1;

    private static final String CLUSTER = "nodes 3; links 1; traffic 1/s; seconds 35; at 0 start all; ";

    private final String steps;

    ExactScenario(String steps) {
        this.steps = steps;
    }

    /** Returns the lines of the scenario file. */
    public List<String> lines() {
        return List.of((CLUSTER + steps).split(";", -1));
    }
}
