/*
 * A model of the revisions, which are the fencing tokens, across restores and forced recoveries (Z-11, Z-15).
 * bundles/coordination/spec/replication-model.md states what it covers.
 *
 * The clock counts in revisions. It advances at least as fast as the log grows, unless the scenario stops it.
 */

#define MARGIN 2
#define MAX(a, b) ((a) > (b) -> (a) : (b))

hidden byte hasClock, noClockInRecovery, noMargin, noRaiseAtRestore, noRaiseAtStart;
hidden byte known, risingTokens;

c_decl {
    \#define SETTING(name) (getenv(name) ? atoi(getenv(name)) : 0)
    \#define WITHOUT(rule) (getenv("WITHOUT") && strcmp(getenv("WITHOUT"), rule) == 0)
}

byte clock, base, last;
#define REVISION (base + last)

/* The highest token that a protected resource has seen. */
byte highestToken;

/* An earlier state: a backup, the cold copies of all directories, or the log of a follower that is behind. */
byte oldBase, oldLast;
#define OLD_REVISION (oldBase + oldLast)

byte grantsLeft, incidentsLeft;

inline appendEntry() {
    last++;
    clock = clock + hasClock
}

/* An incident takes longer than the clock needs for the margin, which is 16 ms in the product. */
inline beginIncident() {
    incidentsLeft--;
    clock = clock + hasClock * (MARGIN + oldLast + last + 1)
}

inline raise(minimum, usesClock) {
    base = MAX((usesClock -> clock : 0), minimum + (noMargin -> 0 : MARGIN));
    appendEntry()
}

active proctype Group() {
    d_step {
        c_code {
            hasClock = SETTING("CLOCK"); now.grantsLeft = SETTING("GRANTS"); now.incidentsLeft = SETTING("INCIDENTS");
            /* A forced recovery continues from the survivor's revisions. */
            noClockInRecovery = WITHOUT("recovery-uses-clock");
            /* A new base is the highest known revision. */
            noMargin = WITHOUT("revision-margin");
            /* A new group ignores the revision in the backup. */
            noRaiseAtRestore = WITHOUT("restore-raises-revisions");
            /* A leader that has just started continues from its stored revisions. */
            noRaiseAtStart = WITHOUT("start-raises-revisions");
        }
    }
    do
    :: d_step {
        grantsLeft > 0 ->
        grantsLeft--;
        appendEntry();
        printf("node is granted the token %d\n", REVISION);
        risingTokens = REVISION > highestToken;
        assert(risingTokens);
        highestToken = REVISION
    }
    :: d_step { printf("node keeps the state at the revision %d\n", REVISION); oldBase = base; oldLast = last }
    :: d_step {
        incidentsLeft > 0 ->
        printf("node restores the backup in the running group\n");
        incidentsLeft--;
        clock = clock + hasClock * (MARGIN + last);
        known = MAX(OLD_REVISION, REVISION);
        raise(known, true)
    }
    /* Without a clock, the margin must cover the entries that the earlier state lacks. */
    :: incidentsLeft > 0 && (hasClock || highestToken <= OLD_REVISION + MARGIN) ->
        if
        :: d_step {
            printf("node forces a recovery from the revision %d\n", OLD_REVISION);
            beginIncident();
            last = oldLast;
            raise(OLD_REVISION, !noClockInRecovery)
        }
        :: d_step {
            printf("node bootstraps a new group and restores the revision %d\n", OLD_REVISION);
            beginIncident();
            base = clock; last = 0;
            if
            :: noRaiseAtRestore
            :: else -> raise(OLD_REVISION, true)
            fi
        }
        :: d_step {
            printf("node starts from cold copies with the revision %d\n", OLD_REVISION);
            beginIncident();
            base = oldBase; last = oldLast;
            if
            :: noRaiseAtStart
            :: else -> raise(OLD_REVISION, true)
            fi
        }
        fi
    od
}
