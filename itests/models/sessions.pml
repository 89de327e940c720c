/*
 * A model of one member's session and lease (Z-13, Z-18), and of a transaction that depends on its lock.
 * bundles/coordination/spec/replication-model.md states what it covers.
 *
 * The log has granted a lock to the member's first session, and another member waits for it. Raft appears only through
 * what replication.pml shows: once a later leader is elected, no majority confirms or commits for an earlier one.
 */

#define TERM_LIMIT 3
#define PENDING_LIMIT 2
#define LEASE_TICKS 2

hidden byte maxTerm, writes, goal;
hidden byte noCountFromSend, noConfirmation, noFreshConfirmation, noOwnCommit, noEndCheck, noWaitAfterGrant;
hidden byte noWaitAfterElection, noMargin, noRevoke, noBinding, noSessionCheck, noConditionAtApply;
hidden byte j, oneHolder, writeInSession, conditionHolds, goalNotReached;

c_decl {
    \#define SETTING(name) (getenv(name) ? atoi(getenv(name)) : 0)
    \#define WITHOUT(rule) (getenv("WITHOUT") && strcmp(getenv("WITHOUT"), rule) == 0)
}

/* The kinds of entries. A plain write carries the number of a session. */
#define END 1
#define ADMIT 2
#define FORCED_RELEASE 3
#define TRANSACTION 4
#define WRITE(session) (4 + (session))

typedef Leader {
    bit hasCommitted; /* Whether it has committed an entry of its term. */
    byte session;     /* The member's session at the end of its log, or 0. */
    byte waitTicks;   /* The time until it may end that session. */
    byte length;
    byte pending[PENDING_LIMIT] /* Its uncommitted entries. */
}
Leader leaders[TERM_LIMIT + 1];
byte term = 1;       /* The last term that has a leader. */
byte commitTerm = 1; /* No leader inherits the uncommitted entries of a term before this one. */

/* The committed state. The waiting member holds the lock as soon as it has passed on. */
byte session = 1;
bit hasPassedOn, wasForced;

/* The member. It learns of commits, including the grant of its lock, after any delay. */
#define NOT_YET 0
#define HELD 1
#define LOST 2
byte handle, ownSession = 1, leaseTicks;
bit hasLeft, hasDrifted, hasWritten, hasTransacted;
#define IS_HELD (handle == HELD && leaseTicks > 0)

/* The latest heartbeat: the rest of the lease that it can give, and the terms that have granted and confirmed it. */
byte offerTicks, granted, confirmed;

#define ME leaders[t]
#define WAIT_TICKS (LEASE_TICKS + 1 - noMargin)
#define MAY_APPEND (t >= commitTerm && t <= term && ME.length < PENDING_LIMIT)

inline check() {
    oneHolder = !(IS_HELD && hasPassedOn && !wasForced);
    assert(oneHolder)
}

inline append(kind) {
    printf("term %d appends entry type %d\n", t, kind);
    ME.pending[ME.length] = kind;
    ME.length++;
    ME.session = (kind == END -> 0 : (kind == ADMIT -> 2 : ME.session))
}

inline apply(kind) {
    printf("term %d commits entry type %d\n", t, kind);
    if
    :: kind == END -> session = 0; hasPassedOn = true
    :: kind == ADMIT -> session = 2
    :: kind == FORCED_RELEASE && !hasPassedOn -> hasPassedOn = true; wasForced = true
    :: kind == TRANSACTION && (!hasPassedOn || noConditionAtApply) ->
        conditionHolds = !hasPassedOn;
        assert(conditionHolds)
    :: kind > TRANSACTION && (kind == WRITE(session) || noSessionCheck) ->
        writeInSession = session == 1;
        assert(writeInSession)
    :: else
    fi;
    check()
}

inline commitNext() {
    apply(ME.pending[0]);
    ME.pending[0] = ME.pending[1]; ME.pending[1] = 0;
    ME.length--
}

/* The member's clock misses one tick at most, which stands for the 2 % by which two clocks may differ. */
inline tick(isMissed) {
    printf("time passes; the member's clock misses it: %d\n", isMissed);
    for (j : 1 .. term) { leaders[j].waitTicks = (leaders[j].waitTicks > 0 -> leaders[j].waitTicks - 1 : 0) }
    if
    :: isMissed -> hasDrifted = true
    :: else ->
        offerTicks = (offerTicks > 0 && !noCountFromSend -> offerTicks - 1 : offerTicks);
        leaseTicks = (leaseTicks > 0 -> leaseTicks - 1 : 0);
        handle = (handle == HELD && leaseTicks == 0 -> LOST : handle)
    fi;
    granted = (offerTicks > 0 -> granted : 0);
    confirmed = (offerTicks > 0 -> confirmed : 0)
}

proctype Member() {
    do
    :: d_step { tick(false) }
    :: d_step { !hasDrifted -> tick(true) }
    :: d_step {
        !hasLeft ->
        printf("node sends a heartbeat\n");
        offerTicks = LEASE_TICKS; granted = 0; confirmed = (noFreshConfirmation -> confirmed : 0)
    }
    :: d_step {
        (granted & (noConfirmation -> 255 : confirmed)) && offerTicks > leaseTicks ->
        printf("node renews its lease for %d ticks\n", offerTicks);
        leaseTicks = offerTicks;
        check()
    }
    :: d_step {
        handle == NOT_YET && leaseTicks > 0 && ownSession == 1 && !hasLeft ->
        printf("node learns that it holds the lock\n");
        handle = HELD;
        check()
    }
    :: d_step {
        !hasLeft && !writes ->
        printf("node leaves the group\n");
        hasLeft = true; handle = (noRevoke -> handle : LOST)
    }
    :: d_step { session == 2 && ownSession == 1 -> ownSession = 2; handle = LOST; offerTicks = 0; granted = 0 }
    :: d_step { writes && IS_HELD && !hasWritten -> printf("node calls put\n"); hasWritten = true }
    :: d_step { writes && IS_HELD && !hasTransacted -> printf("node calls commit\n"); hasTransacted = true }
    :: d_step {
        goal && IS_HELD && term == maxTerm && granted >> term ->
        goalNotReached = false;
        assert(goalNotReached)
    }
    od
}

/* The leader of term t, which continues to act after it has been replaced. A command may arrive any number of times. */
proctype Lead(byte t) {
    byte source, kept;
    do
    :: atomic {
        t == term + 1 ->
        select (source : commitTerm .. term);
        select (kept : 0 .. leaders[source].length);
        skip;
        d_step {
            printf("term %d begins with %d uncommitted entries of term %d\n", t, kept, source);
            term = t;
            ME.session = session;
            ME.waitTicks = (noWaitAfterElection -> 0 : WAIT_TICKS);
            for (j : 1 .. kept) { append(leaders[source].pending[j - 1]) }
            source = 0; kept = 0
        }
    }
    :: d_step {
        t == term && !ME.hasCommitted ->
        printf("term %d commits its first entry\n", t);
        do
        :: ME.length > 0 -> commitNext()
        :: else -> break
        od;
        for (j : 1 .. t - 1) { leaders[j].length = 0; leaders[j].pending[0] = 0; leaders[j].pending[1] = 0 }
        ME.hasCommitted = true; commitTerm = t
    }
    :: d_step { t == term && ME.hasCommitted && ME.length > 0 -> commitNext() }
    :: d_step { t == term && offerTicks > 0 -> printf("term %d is confirmed\n", t); confirmed = confirmed | 1 << t }
    :: d_step {
        t <= term && offerTicks > 0 && (ME.hasCommitted || noOwnCommit) && (ME.session == ownSession || noEndCheck) ->
        printf("term %d grants the lease\n", t);
        granted = granted | 1 << t;
        ME.waitTicks = (noWaitAfterGrant -> ME.waitTicks : WAIT_TICKS)
    }
    :: d_step { MAY_APPEND && ME.session == 1 && (ME.waitTicks == 0 || hasLeft) -> append(END) }
    :: d_step { MAY_APPEND && writes && ME.session == 0 -> append(ADMIT) }
    :: d_step { MAY_APPEND && writes && !hasPassedOn -> append(FORCED_RELEASE) }
    :: d_step { MAY_APPEND && hasWritten -> j = (noBinding -> ownSession : 1); append(WRITE(j)) }
    :: d_step { MAY_APPEND && hasTransacted && !(noConditionAtApply && hasPassedOn) -> append(TRANSACTION) }
    od
}

init {
    byte t;

    d_step {
        c_code {
            maxTerm = SETTING("TERMS"); writes = SETTING("WRITES"); goal = getenv("GOAL") != NULL;
            now.hasDrifted = !SETTING("DRIFT");
            /* A lease counts from the replies, not from the heartbeat. */
            noCountFromSend = WITHOUT("lease-from-heartbeat");
            /* The leader's grant alone renews a lease. */
            noConfirmation = WITHOUT("majority-confirms");
            /* The confirmations of an earlier heartbeat count. */
            noFreshConfirmation = WITHOUT("confirm-each-heartbeat");
            /* A leader grants leases before it has committed an entry of its term. */
            noOwnCommit = WITHOUT("commit-before-grant");
            /* A leader grants a lease although its log has the end of the session. */
            noEndCheck = WITHOUT("no-grant-after-end");
            /* A leader ends a session while its own grant is valid. */
            noWaitAfterGrant = WITHOUT("wait-after-grant");
            /* A new leader ends a session immediately. */
            noWaitAfterElection = WITHOUT("wait-after-election");
            /* A leader waits only as long as the lease lasts. */
            noMargin = WITHOUT("wait-for-slow-clock");
            /* A member leaves the group while isHeld() is true. */
            noRevoke = WITHOUT("revoke-before-leave");
            /* A member repeats a write in its next session. */
            noBinding = WITHOUT("write-keeps-session");
            /* A write is applied after the end of its session. */
            noSessionCheck = WITHOUT("apply-checks-session");
            /* The leader checks a transaction's condition when it appends the entry. */
            noConditionAtApply = WITHOUT("condition-at-apply");
        };
        assert(maxTerm <= TERM_LIMIT);
        leaders[1].hasCommitted = true; leaders[1].session = 1
    }

    atomic {
        run Member();
        for (t : 1 .. maxTerm) { run Lead(t) }
    }
}
