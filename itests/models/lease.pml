/*
 * A model of the quorum lease, section 25 of bundles/totem/spec/totem-protocol.md. itests/models/check runs it, and
 * bundles/totem/spec/lease-model.md states what it covers.
 *
 * There is no failure detector: a node may commit any ring that the gate allows, at any time. No step is ever forced,
 * and time passes regardless, which includes every pause and every lost message.
 *
 * Only the first `holders` nodes hold a lease. Promises to the other nodes could only close the gate more often.
 */

#define NODE_LIMIT 4
#define HOLDER_LIMIT 2
#define SEQUENCE_LIMIT 7

/* The bounds, the removed rule and the goal come from the environment, so that one verifier serves all runs. */
hidden byte nodes, holders, lastVotes, maxSequence, leaseTicks, anyDrift, frozen, delayed, restarting, leaves, notes;
hidden byte slowRate, fastRate, suspending, pausing, outside, shortNodes, shortening, cleanStops;
hidden int memberSets;
hidden byte noMemberCheck, noLatestEnd, noPromiseKept, noSince, noCurrent, noSendTime, noMargin;
hidden byte noLeaseQuorum, noViewQuorum, noClockAtQuery, noFirstRing, noGate, noForwardGate, noSecondRotation;
hidden byte noWait, noStoredSequence, noSettledQuorum, noSettledCandidates, noSettledOthers, noFreshPong;
hidden byte noLeaveDiscard, noLeaveStop, noNewerRing, noLeaveSequence, noNoteDiscard, noNoteSequence, noStrictNote;
hidden byte noSecondClock, noSuspendDiscard, noSuspendPongs, noContinuity, noLeftOut;
hidden byte noOutsideGate, noOutsideExtension, noOutsideRelease, noOwnRelease;
hidden byte noPromisedTime, noShortestLease, noPeerWait, noSingleChange;
hidden byte noStoredPromise, noStoredOutside, noStoredInherited, noSingleUse, noInheritedSequence;
hidden byte noInheritedPromise, noSettleCheck, seekCleanRestart;
hidden byte seekFailover, seekMerge, seekEviction, seekEarlyCommit, seekRenewal, seekStaleQuorum, seekRescue;

c_decl {
    \#define SETTING(name) (getenv(name) ? atoi(getenv(name)) : 0)
    \#define WITHOUT(rule) (getenv("WITHOUT") && strcmp(getenv("WITHOUT"), rule) == 0)
    \#define GOAL(goal) (getenv("GOAL") && strcmp(getenv("GOAL"), goal) == 0)
}

/* A set of nodes has one bit for each. Every node has one vote, except that the last one has `lastVotes`. */
#define BIT(n) (1 << (n))
#define HAS(set, n) (((set) >> (n)) & 1)
#define ALL (BIT(nodes) - 1)
#define HOLDERS (BIT(holders) - 1)
#define VOTES(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3) + HAS(set, nodes - 1) * (lastVotes - 1))
#define IS_QUORUM(set) (2 * VOTES(set) > nodes - 1 + lastVotes)

/* A ring is its sequence number and its members, or 0 for none. Different rings can have the same number. */
#define RING(sequence, members) ((sequence) * 16 + (members))
#define SEQUENCE(ring) ((ring) >> 4)
#define MEMBERS(ring) ((ring) & 15)

/*
 * Every time is a countdown on its owner's clock. In one step of real time, a slow clock advances by `slowRate` ticks
 * and a fast clock by `fastRate`. The real rates are 9 and 11. Most scenarios use 1 and 2, which need fewer states.
 * A promise lasts for up to `leaseTicks` steps, or for one step if its giver has the shorter times.
 */
#define LONGEST_PROMISE (fastRate * leaseTicks)
#define STEPS_OF(n) (node[n].isShort -> 1 : leaseTicks)
#define COUNTED(steps) (noMargin -> fastRate * (steps) : \
        (noSecondClock -> fastRate * (steps) * 9 / 10 : slowRate * (steps)))
#define MAX_STEPS (shortNodes && !noShortestLease -> 1 : leaseTicks)
#define COUNT_DOWN(timer, ticks) timer = (timer > (ticks) -> timer - (ticks) : 0)

typedef Node {
    byte committed; /* The last committed ring. Only holders remain as its members once it is not `forming`. */
    byte abandoned; /* The ring before it. Used only without the second rotation. */
    byte wait;      /* The rest of the wait after a restart (O-5). */
    byte settled;   /* The nodes that have reported that they are past their own wait. */
    byte longWait;  /* The rest of the wait of the nodes with the longer times, after this one's restart (O-14). */
    byte majority;  /* The last ring with a quorum that this process has committed. Used only with `outside`. */
    bit hasRecord;  /* Whether the previous process has stored who can hold its promises (O-16). */
    bit isShort;    /* Whether the node has the shorter times. */
    bit forming     /* Whether the other members may still commit the ring. */
}
Node node[NODE_LIMIT];

/* The state of the promises from one node to one holder. */
typedef Promise {
    byte given;     /* At the promising node: the time left, */
    byte since;     /* the first of its unbroken run of rings with the holder, */
    byte lastRing;  /* and the last ring that it committed with the holder. */
    byte leftOut;   /* Its last ring with a quorum and without the holder, and whether that ring has formed (O-13). */
    bit hasFormed;
    bit isReleased; /* Whether the holder has released this process. Used only after a restart. */
    byte outsideGiven; /* The time left of a promise from outside the ring, and the end of its range (O-15). */
    byte outsideRing;
    byte inherited; /* The last ring of a promise that the previous process has stored, or 0 (O-16). */
    byte pongTicks; /* In flight: the time that the holder would count, the range of rings, and two flags. */
    byte pongSince;
    byte pongCurrent;
    bit pongLeftOut;
    bit pongOutside;
    byte held       /* At the holder: the time left. */
}

typedef Holder {
    Promise from[NODE_LIMIT];
    byte installable; /* The committed ring, once all its members have committed it. */
    byte installed;
    byte view;
    byte firstRing;   /* The oldest ring that the lease covers. */
    byte lastLeased;  /* The installed ring when the lease was last valid, or 0 if the next one cannot continue it. */
    byte leave;       /* The highest sequence numbers in its leave messages and notes, which may arrive at any time. */
    byte note;
    byte evictedAt;   /* For the properties: the newest installable ring that has a quorum and lacks the holder. */
    byte reported;    /* For the properties: the view that clients believe to be quorate, or 0 after a loss. */
    byte stale;       /* For the properties: how long promises from before a hypervisor's pause can still count. */
    bit hasLease;
    bit leaving
}
Holder holder[HOLDER_LIMIT];

byte restartsLeft;

#define ME node[n]
#define X holder[x]
#define PROMISE holder[x].from[n]
#define IS_QUORATE(x) (holder[x].hasLease && holder[x].view && (IS_QUORUM(holder[x].view) || noViewQuorum) && \
        (SEQUENCE(holder[x].view) >= holder[x].firstRing || noFirstRing))
#define IS_IN_VIEW_OF(x, y) (SEQUENCE(holder[x].view) > SEQUENCE(holder[y].view) || HAS(holder[y].view, x))

/* Scratch variables, which never carry a value out of a d_step. */
hidden byte i, j, set, ring, holds, notEvicted, onePartition, lossReported, goalNotReached;

inline choose(variable, low, high) {
    variable = low;
    do
    :: variable < high -> variable++
    :: break
    od
}

/* Ends a line of a trace. */
inline printNodes(nodeSet) {
    for (j : 0 .. nodes - 1) {
        if
        :: HAS(nodeSet, j) -> printf(" %d", j)
        :: else
        fi
    }
    printf("\n")
}

/* O-3: sets `holds` to whether holder h has unexpired promises from a quorum. */
inline countPromises(h) {
    set = BIT(h);
    for (j : 0 .. nodes - 1) { set = set | (holder[h].from[j].held > 0) << j }
    holds = IS_QUORUM(set) || noLeaseQuorum && set != BIT(h)
}

/* O-3 and O-11: a lease that does not continue the previous one covers no ring before the installed one. */
inline updateLease(h) {
    countPromises(h);
    if
    :: holds && !holder[h].hasLease && !holder[h].lastLeased &&
            SEQUENCE(holder[h].installed) > holder[h].firstRing ->
        holder[h].firstRing = SEQUENCE(holder[h].installed)
    :: else
    fi;
    holder[h].lastLeased = (holds -> SEQUENCE(holder[h].installed) : holder[h].lastLeased);
    holder[h].lastLeased = (IS_QUORUM(holder[h].installed) -> holder[h].lastLeased : 0);
    holder[h].hasLease = holds
}

inline dropPromises(h) {
    for (j : 0 .. nodes - 1) { holder[h].from[j].held = 0 }
    holder[h].hasLease = false
}

inline discardPromises(h) {
    dropPromises(h);
    holder[h].lastLeased = 0
}

inline dropPong(promise) {
    promise.pongTicks = 0; promise.pongSince = 0; promise.pongCurrent = 0;
    promise.pongLeftOut = false; promise.pongOutside = false
}

/* A holder that has found a stop of its clock ignores the responses to its earlier pings. */
inline dropPongs(h) {
    for (j : 0 .. nodes - 1) { dropPong(holder[h].from[j]) }
}

/*
 * Queries every holder. Runs after each step that can turn a response into "quorate" or make it wrong. The end of a
 * lease is not reported to clients here, which covers a renewal after a pause of any length (O-10).
 */
inline check() {
    onePartition = holders < 2 || !IS_QUORATE(0) || !IS_QUORATE(1) || IS_IN_VIEW_OF(0, 1) && IS_IN_VIEW_OF(1, 0);
    assert(onePartition);
    for (i : 0 .. holders - 1) {
        notEvicted = !IS_QUORATE(i) || SEQUENCE(holder[i].view) > holder[i].evictedAt || holder[i].stale;
        assert(notEvicted);
        holder[i].reported = (holder[i].reported < holder[i].firstRing -> 0 : holder[i].reported);
        if
        :: IS_QUORATE(i) && !holder[i].stale && (pausing || suspending) ->
            lossReported = !holder[i].reported || holder[i].reported > holder[i].evictedAt;
            assert(lossReported);
            holder[i].reported = SEQUENCE(holder[i].view)
        :: else
        fi
    }
    goalNotReached = !(seekEviction && holder[0].evictedAt ||
            seekFailover && IS_QUORATE(1) && !HAS(holder[1].view, 0) && holder[1].firstRing == 1 ||
            seekMerge && IS_QUORATE(0) && MEMBERS(holder[0].view) == ALL && holder[0].evictedAt ||
            seekStaleQuorum && IS_QUORATE(0) && SEQUENCE(holder[0].view) < holder[0].evictedAt ||
            seekRescue && IS_QUORATE(0) && MEMBERS(holder[0].view) == 3 && !holder[0].from[1].held &&
                    holder[0].from[2].outsideGiven && !holder[0].from[2].given);
    assert(goalNotReached)
}

/* O-5: a waiting node learns of every settled node as early as possible, which opens its gate most often. */
inline reportSettled() {
    set = 0;
    for (i : 0 .. nodes - 1) { set = set | (node[i].wait == 0) << i }
    for (i : 0 .. nodes - 1) { node[i].settled = (node[i].wait -> node[i].settled | set : 0) }
    for (i : 0 .. nodes - 1) {
        node[i].hasRecord = node[i].hasRecord && (node[i].wait || noSingleUse);
        for (j : 0 .. holders - 1) { holder[j].from[i].inherited = (node[i].wait -> holder[j].from[i].inherited : 0) }
    }
    skip
}

/* Forgets the members of rings that can no longer form, so that equivalent states are equal. */
inline forgetFailedRings() {
    for (i : 0 .. nodes - 1) {
        ring = node[i].committed;
        for (j : 0 .. nodes - 1) {
            if
            :: node[i].forming && HAS(ring, j) && SEQUENCE(node[j].committed) >= SEQUENCE(ring) &&
                    !(node[j].forming && node[j].committed == ring) && !noSecondRotation -> node[i].forming = false
            :: else
            fi
        }
        node[i].committed = (node[i].forming -> ring : RING(SEQUENCE(ring), ring & HOLDERS))
    }
}

/* O-4 and O-5: whether node n may commit a ring with these members. */
#define OWES(x) ((x) < holders && !HAS(members, x) && (holder[x].from[n].given || \
        holder[x].from[n].outsideGiven && !noOutsideGate))
#define IS_REPRESENTATIVE ((members & (BIT(n) - 1)) == 0)
#define PROMISES_ALLOW (!OWES(0) && !OWES(1) || noGate || noForwardGate && !IS_REPRESENTATIVE)
#define IS_FORGETFUL(k) ((node[k].longWait > 0 && !ME.isShort && !noPeerWait) << (k))
#define FORGETFUL (IS_FORGETFUL(0) | IS_FORGETFUL(1) | IS_FORGETFUL(2) | IS_FORGETFUL(3))
#define SETTLED ((ME.wait -> ME.settled | noSettledOthers << n : ALL) & ~FORGETFUL & \
        (noSettledCandidates -> ALL : members))
#define MAY_HOLD(x) (!HAS(members, x) && !((x) < holders && holder[(x) % HOLDER_LIMIT].from[n].isReleased))
#define OTHERS_MAY_HOLD (MAY_HOLD(0) || MAY_HOLD(1) || MAY_HOLD(2) || nodes > 3 && MAY_HOLD(3))
#define MAY_HOLD_OWN(x) ((x) < holders && MAY_HOLD(x) && holder[x].from[n].inherited)
#define OTHERS_MAY_HOLD_OWN (ME.hasRecord -> MAY_HOLD_OWN(0) || MAY_HOLD_OWN(1) : OTHERS_MAY_HOLD)
#define WAIT_ALLOWS (!(ME.wait && OTHERS_MAY_HOLD_OWN) && !(members & FORGETFUL && OTHERS_MAY_HOLD) || \
        IS_QUORUM(SETTLED) || noSettledQuorum && SETTLED)
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define MAY_COMMIT(k) (HAS(members, k) && SEQUENCE(node[k].committed) < maxSequence)

/* The commit token makes a second rotation, so a ring forms only if all members are committed to it at one instant. */
inline completeRing() {
    set = 0;
    for (i : 0 .. nodes - 1) {
        set = set | (node[i].forming && node[i].committed == ME.committed || node[i].abandoned == ME.committed) << i
    }
    if
    :: set == members ->
        printf("ring %d can be installed\n", sequence);
        for (i : 0 .. holders - 1) {
            if
            :: node[i].committed == ME.committed -> holder[i].installable = ME.committed
            :: !HAS(members, i) && IS_QUORUM(members) && sequence > holder[i].evictedAt ->
                holder[i].evictedAt = sequence
            :: else
            fi;
            for (j : 0 .. nodes - 1) {
                holder[i].from[j].hasFormed = holder[i].from[j].hasFormed ||
                        pausing && HAS(members, j) && holder[i].from[j].leftOut == sequence
            }
        }
        for (i : 0 .. nodes - 1) { node[i].forming = node[i].forming && node[i].committed != ME.committed }
    :: else
    fi
}

/* O-17: the promises of the previous process become ordinary ones, if only members can hold them. */
inline settleEarly() {
    if
    :: ME.wait && IS_QUORUM(members) && (!OTHERS_MAY_HOLD_OWN || noSettleCheck) ->
        for (i : 0 .. holders - 1) {
            holder[i].from[n].given = (i != n && HAS(members, i) && !noInheritedPromise ->
                    MAX(holder[i].from[n].given, ME.wait) : holder[i].from[n].given)
        }
        ME.wait = 0;
        reportSettled()
    :: else
    fi
}

inline commit() {
    printf("node %d commits ring %d of nodes", n, sequence);
    printNodes(members);
    goalNotReached = !(seekEarlyCommit && ME.wait && IS_QUORUM(members) && members != ALL ||
            seekCleanRestart && ME.wait && IS_QUORUM(members) && !HAS(members, 0) && !holder[0].from[n].isReleased);
    assert(goalNotReached);
    ME.abandoned = (noSecondRotation && ME.forming -> ME.committed : 0);
    ME.committed = RING(sequence, members);
    ME.forming = true;
    ME.majority = (outside && IS_QUORUM(members) -> sequence : ME.majority);
    for (i : 0 .. holders - 1) {
        if
        :: i == n -> holder[i].installable = 0
        :: i != n && HAS(members, i) ->
            holder[i].from[n].since = (holder[i].from[n].since -> holder[i].from[n].since : sequence);
            holder[i].from[n].lastRing = (leaves || notes -> sequence : 0);
            holder[i].from[n].isReleased = false
        :: else ->
            holder[i].from[n].since = 0;
            holder[i].from[n].leftOut = (pausing && IS_QUORUM(members) -> sequence : holder[i].from[n].leftOut);
            holder[i].from[n].given = (noPromiseKept -> 0 : holder[i].from[n].given)
        fi
    }
    settleEarly();
    completeRing();
    forgetFailedRings()
}

/* Any member commits a ring with these members and any higher sequence number, abandoning its previous commit. */
proctype Ring(byte members) {
    byte n, sequence;
    do
    :: atomic {
        if
        :: MAY_COMMIT(0) -> n = 0
        :: MAY_COMMIT(1) -> n = 1
        :: MAY_COMMIT(2) -> n = 2
        :: MAY_COMMIT(3) -> n = 3
        fi;
        if
        :: !IS_QUORUM(members) || PROMISES_ALLOW && WAIT_ALLOWS ->
            choose(sequence, SEQUENCE(ME.committed) + 1, maxSequence);
            skip;
            d_step { commit(); check(); n = 0; sequence = 0 }
        :: else -> n = 0
        fi
    }
    od
}

/* O-2, O-13 and O-15 */
#define COVERS(sequence) ((PROMISE.pongSince <= (sequence) || noSince) && \
        ((sequence) <= PROMISE.pongCurrent || noCurrent))
#define MAY_LEARN (PROMISE.pongLeftOut && PROMISE.pongSince > X.firstRing && !noLeftOut)
#define MAY_ACCEPT (X.installed && !X.leaving && PROMISE.pongTicks > PROMISE.held && !MAY_LEARN && \
        COVERS(SEQUENCE(X.installed)) && (!PROMISE.pongOutside || X.hasLease || noOutsideExtension))

inline accept() {
    printf("node %d accepts the promise of node %d for %d ticks\n", x, n, PROMISE.pongTicks);
    updateLease(x);
    X.lastLeased = (X.hasLease || COVERS(X.lastLeased) || noContinuity -> X.lastLeased : 0);
    PROMISE.held = PROMISE.pongTicks;
    goalNotReached = !(seekRenewal && !X.hasLease && X.lastLeased && X.lastLeased < SEQUENCE(X.installed));
    assert(goalNotReached);
    updateLease(x);
    check()
}

inline learn() {
    printf("node %d learns from node %d that ring %d has left it out\n", x, n, PROMISE.pongSince - 1);
    X.firstRing = PROMISE.pongSince;
    discardPromises(x);
    dropPongs(x);
    X.stale = 0;
    check()
}

/* Sends the pong for a ping that holder x sent `age` steps ago. */
inline sendPong(rangeStart, rangeEnd, isOutside) {
    PROMISE.pongTicks = COUNTED((noPromisedTime || ticks > MAX_STEPS -> MAX_STEPS : ticks));
    COUNT_DOWN(PROMISE.pongTicks, (noSendTime -> 0 : slowRate * age));
    PROMISE.pongLeftOut = PROMISE.hasFormed;
    PROMISE.pongSince = (PROMISE.pongLeftOut -> PROMISE.leftOut + 1 : rangeStart);
    PROMISE.pongCurrent = rangeEnd;
    PROMISE.pongOutside = isOutside;
    if
    :: HAS(delayed, n)
    :: else ->
        if
        :: MAY_ACCEPT -> accept()
        :: MAY_LEARN -> learn()
        :: else
        fi;
        dropPong(PROMISE)
    fi
}

#define EXTEND(timer) timer = (timer > fastRate * ticks && !noLatestEnd -> timer : fastRate * ticks)

/* O-1 */
inline givePromise() {
    printf("node %d promises node %d %d ticks\n", n, x, fastRate * ticks);
    EXTEND(PROMISE.given);
    sendPong(PROMISE.since, SEQUENCE(ME.committed), false)
}

/* O-15: `noted` is the ring in the holder's note, which may be out of date. */
inline giveFromOutside() {
    printf("node %d promises node %d %d ticks from outside ring %d\n", n, x, fastRate * ticks, noted);
    EXTEND(PROMISE.outsideGiven);
    PROMISE.outsideRing = (noted > PROMISE.outsideRing && (leaves || notes) -> noted : PROMISE.outsideRing);
    sendPong(ME.majority, noted, true)
}

/* O-6. A release also lifts the wait after a restart, if this process has committed a ring with the holder. */
#define ENDS_WAIT ((ME.wait || FORGETFUL) && !PROMISE.isReleased && (PROMISE.lastRing || noOwnRelease))
#define IS_RELEASABLE (PROMISE.given || ENDS_WAIT)

inline release() {
    PROMISE.isReleased = PROMISE.isReleased || ENDS_WAIT;
    PROMISE.given = 0
}

/* The messages between holder x and node n. A pong stays in flight after it arrives, which includes duplicates. */
proctype Pair(byte x, n) {
    byte ticks, age, noted;
    do
    :: atomic {
        HAS(ME.committed, x) && !PROMISE.isReleased || noMemberCheck ->
        choose(ticks, 1, STEPS_OF(n));
        choose(age, 0, ticks - 1);
        skip;
        d_step { givePromise(); ticks = 0; age = 0 }
    }
    :: atomic {
        outside && ME.majority != SEQUENCE(ME.committed) && X.installed ->
        choose(noted, 1, SEQUENCE(X.installed));
        choose(ticks, 1, STEPS_OF(n));
        skip;
        d_step { giveFromOutside(); ticks = 0; noted = 0 }
    }
    :: d_step { MAY_ACCEPT -> accept(); skip }
    :: d_step { MAY_LEARN -> learn(); skip }
    :: d_step {
        IS_RELEASABLE && X.leave && (X.leave >= PROMISE.lastRing || noLeaveSequence) ->
        printf("node %d honours the leave message of node %d\n", n, x);
        release()
    }
    :: d_step {
        IS_RELEASABLE && X.note && (X.note + noStrictNote > PROMISE.lastRing || noNoteSequence) ->
        printf("node %d honours the note of node %d\n", n, x);
        release()
    }
    :: d_step {
        PROMISE.inherited && (X.leave >= PROMISE.inherited || X.note > PROMISE.inherited ||
                noInheritedSequence && (X.leave || X.note)) ->
        printf("node %d learns, perhaps from a peer, that node %d has released its previous process\n", n, x);
        PROMISE.inherited = 0
    }
    :: d_step {
        PROMISE.outsideRing && (X.leave >= PROMISE.outsideRing || X.note > PROMISE.outsideRing ||
                noOutsideRelease && (X.leave || X.note)) ->
        printf("node %d is released by node %d from its promise from outside\n", n, x);
        PROMISE.outsideGiven = 0;
        PROMISE.outsideRing = 0
    }
    od
}

inline install() {
    printf("node %d installs ring %d\n", x, SEQUENCE(X.installable));
    X.installed = X.installable;
    X.installable = 0;
    X.leaving = X.leaving && SEQUENCE(X.installed) <= X.leave && !noNewerRing;
    if
    :: notes && !IS_QUORUM(X.installed) ->
        X.note = SEQUENCE(X.installed);
        if
        :: noNoteDiscard
        :: else -> discardPromises(x)
        fi
    :: else
    fi;
    updateLease(x)
}

inline sendLeave() {
    printf("node %d sends a leave message\n", x);
    X.leave = SEQUENCE(node[x].committed);
    X.leaving = !noLeaveStop;
    if
    :: noLeaveDiscard
    :: else -> discardPromises(x)
    fi
}

proctype Member(byte x) {
    do
    :: d_step { X.installable -> install(); skip }
    :: d_step {
        X.view != X.installed ->
        printf("node %d counts the votes of ring %d\n", x, SEQUENCE(X.installed));
        X.view = X.installed;
        check()
    }
    :: d_step { leaves && X.leave < SEQUENCE(node[x].committed) -> sendLeave(); skip }
    :: d_step { noClockAtQuery -> updateLease(x); skip } /* A timer, which a pause delays. */
    od
}

/* O-16: stores the open promises. Their last rings are known only in scenarios with releases, and otherwise 1. */
#define OPEN holder[i].from[n]
inline storePromises() {
    printf("node %d stops cleanly\n", n);
    for (i : 0 .. holders - 1) {
        OPEN.inherited = (noStoredInherited -> 0 : OPEN.inherited);
        ring = (OPEN.given && !noStoredPromise -> MAX(OPEN.lastRing, 1) : 0);
        OPEN.inherited = MAX(OPEN.inherited, ring);
        ring = (OPEN.outsideGiven && !noStoredOutside -> MAX(OPEN.outsideRing, 1) : 0);
        OPEN.inherited = MAX(OPEN.inherited, ring);
        ME.wait = MAX(ME.wait, MAX(OPEN.given, OPEN.outsideGiven))
    }
    skip
}

/* A crash keeps only the ring sequence number. Messages from and to the old process stay in flight. */
inline restart(shortens, isClean) {
    printf("node %d restarts; it has the shorter times: %d\n", n, ME.isShort || shortens);
    restartsLeft--;
    ME.committed = RING((noStoredSequence -> 1 : SEQUENCE(ME.committed)), 0);
    ME.forming = false;
    /* A peer checks O-14 only at its commit, so this assumes that a new process does not join a ring in formation. */
    for (i : 0 .. nodes - 1) { node[i].forming = node[i].forming && !(shortens && HAS(node[i].committed, n)) }
    ME.majority = 0;
    ME.isShort = ME.isShort || shortens;
    ME.wait = (noWait -> 0 : (isClean -> ME.wait : fastRate * STEPS_OF(n)));
    ME.hasRecord = isClean || ME.hasRecord && noSingleUse;
    ME.longWait = (ME.isShort -> LONGEST_PROMISE : 0);
    ME.settled = (noFreshPong -> ALL - BIT(n) : 0);
    for (i : 0 .. holders - 1) {
        holder[i].from[n].given = 0; holder[i].from[n].since = 0; holder[i].from[n].lastRing = 0;
        holder[i].from[n].leftOut = 0; holder[i].from[n].hasFormed = false; holder[i].from[n].isReleased = false;
        holder[i].from[n].outsideGiven = 0; holder[i].from[n].outsideRing = 0
    }
    if
    :: n < holders ->
        discardPromises(n);
        holder[n].installable = 0; holder[n].installed = 0; holder[n].view = 0; holder[n].leaving = false;
        holder[n].firstRing = 0; holder[n].reported = 0
    :: else
    fi;
    reportSettled();
    forgetFailedRings()
}

#define SHORT_NODES (node[0].isShort | node[1].isShort << 1 | node[2].isShort << 2 | node[3].isShort << 3)

/* The holders know the times that the nodes had at the start. Only one node may shorten its times unknown to them. */
proctype Restart(byte n) {
    do
    :: d_step { restartsLeft -> restart(false, false); skip }
    :: d_step { restartsLeft && cleanStops && (!ME.wait || ME.hasRecord) -> storePromises(); restart(false, true); skip }
    :: d_step {
        restartsLeft && shortening && (SHORT_NODES == shortNodes || noSingleChange) -> restart(true, false); skip
    }
    od
}

#define TICKS(n) (HAS(stopped, n) -> 0 : (HAS(fast, n) -> fastRate : slowRate))

/* O-12: a holder finds a suspend when it next reads its clock. It cannot find a hypervisor's pause. */
inline stopClock(h) {
    if
    :: HAS(pausing, h) -> holder[h].stale = slowRate * leaseTicks
    :: else ->
        if
        :: noSuspendDiscard
        :: else -> dropPromises(h)
        fi;
        if
        :: noSuspendPongs
        :: else -> dropPongs(h)
        fi
    fi
}

/* One step of real time, in which the clocks of the nodes in `fast` are fast, and those in `stopped` stand still. */
proctype Time(byte fast, stopped) {
    do
    :: d_step {
        printf("time passes; the set of stopped clocks is %d; fast clocks:", stopped);
        printNodes(fast);
        for (i : 0 .. nodes - 1) {
            COUNT_DOWN(node[i].wait, TICKS(i));
            COUNT_DOWN(node[i].longWait, fastRate)
        }
        for (i : 0 .. holders - 1) {
            COUNT_DOWN(holder[i].stale, TICKS(i));
            for (j : 0 .. nodes - 1) {
                COUNT_DOWN(holder[i].from[j].given, TICKS(j));
                COUNT_DOWN(holder[i].from[j].outsideGiven, TICKS(j));
                COUNT_DOWN(holder[i].from[j].held, TICKS(i));
                COUNT_DOWN(holder[i].from[j].pongTicks, (noSendTime -> 0 : TICKS(i)));
                if
                :: holder[i].from[j].pongTicks == 0 -> dropPong(holder[i].from[j])
                :: else
                fi
            }
            if
            :: HAS(stopped, i) -> stopClock(i)
            :: else
            fi;
            if
            :: noClockAtQuery
            :: else -> updateLease(i)
            fi
        }
        reportSettled();
        check()
    }
    od
}

/* All nodes begin in ring 1, and every holder has the longest promise from every other node. */
inline formFirstRing() {
    for (j : 0 .. nodes - 1) {
        node[j].committed = RING(1, HOLDERS);
        node[j].majority = outside;
        node[j].isShort = HAS(shortNodes, j)
    }
    for (i : 0 .. holders - 1) {
        holder[i].installed = RING(1, ALL);
        holder[i].view = RING(1, ALL);
        holder[i].firstRing = 1;
        holder[i].lastLeased = 1;
        holder[i].hasLease = true;
        holder[i].reported = pausing || suspending;
        for (j : 0 .. nodes - 1) {
            if
            :: i != j ->
                holder[i].from[j].given = fastRate * STEPS_OF(j);
                holder[i].from[j].held = slowRate * (STEPS_OF(j) < MAX_STEPS -> STEPS_OF(j) : MAX_STEPS);
                holder[i].from[j].since = 1;
                holder[i].from[j].lastRing = leaves || notes
            :: else
            fi
        }
    }
}

init {
    byte n, x;

    d_step {
        c_code {
            nodes = SETTING("NODES"); holders = SETTING("HOLDERS"); lastVotes = SETTING("LAST_VOTES");
            maxSequence = SETTING("SEQUENCES"); memberSets = SETTING("MEMBER_SETS"); leaseTicks = SETTING("TICKS");
            anyDrift = SETTING("ANY_DRIFT"); frozen = SETTING("FROZEN"); delayed = SETTING("DELAYED");
            leaves = SETTING("LEAVES"); notes = SETTING("NOTES");
            restarting = SETTING("RESTARTING"); now.restartsLeft = SETTING("RESTARTS");
            slowRate = SETTING("REAL_RATES") ? 9 : 1; fastRate = SETTING("REAL_RATES") ? 11 : 2;
            suspending = SETTING("SUSPENDING"); pausing = SETTING("PAUSING"); outside = SETTING("OUTSIDE");
            shortNodes = SETTING("SHORT"); shortening = SETTING("SHORTENING"); cleanStops = SETTING("CLEAN_STOPS");
            /* O-1: A node makes a promise to a node outside its last committed ring. */
            noMemberCheck = WITHOUT("promise-to-members");
            /* O-1: A shorter promise replaces a longer one. */
            noLatestEnd = WITHOUT("latest-end");
            /* O-1: A node forgets a promise when it commits an inquorate ring without the holder. */
            noPromiseKept = WITHOUT("promise-outlives-ring");
            /* O-2: A node accepts a promise although its installed ring is older than since. */
            noSince = WITHOUT("accept-checks-since");
            /* O-2: A node accepts a promise although its installed ring is newer than current. */
            noCurrent = WITHOUT("accept-checks-current");
            /* O-2: A node counts from the arrival of the pong. */
            noSendTime = WITHOUT("count-from-ping");
            /* O-2: A node counts the whole promised time. */
            noMargin = WITHOUT("drift-margin");
            /* O-3: One promise suffices for a lease. */
            noLeaseQuorum = WITHOUT("lease-needs-quorum");
            /* O-3: A lease suffices, even if the view has no quorum. */
            noViewQuorum = WITHOUT("view-needs-quorum");
            /* O-3: Only a timer ends the lease. */
            noClockAtQuery = WITHOUT("clock-at-query");
            /* O-3: A lease that was acquired after a gap covers an older view. */
            noFirstRing = WITHOUT("first-ring-sequence");
            /* O-4: A node commits regardless of its promises. */
            noGate = WITHOUT("gate");
            /* O-4: Only the representative checks its promises. */
            noForwardGate = WITHOUT("gate-at-every-member");
            /* O-4: A ring forms although a member abandoned it before the last member committed it. */
            noSecondRotation = WITHOUT("second-rotation");
            /* O-5: A node does not wait after its start. */
            noWait = WITHOUT("restart-wait");
            /* O-5: A restart loses the ring sequence number. */
            noStoredSequence = WITHOUT("stored-sequence");
            /* O-5: One settled candidate, which is past its own wait, lifts the wait. */
            noSettledQuorum = WITHOUT("settled-quorum");
            /* O-5: Settled nodes outside the ring count. */
            noSettledCandidates = WITHOUT("settled-candidates");
            /* O-5: The waiting node counts its own votes. */
            noSettledOthers = WITHOUT("settled-excludes-self");
            /* O-5: The response to a ping of the previous process counts. */
            noFreshPong = WITHOUT("settled-after-start");
            /* O-6: A node keeps its promises when it sends a leave message. */
            noLeaveDiscard = WITHOUT("discard-before-leave");
            /* O-6: A node accepts promises after its leave message. */
            noLeaveStop = WITHOUT("leave-stops-accepting");
            /* O-6: It accepts them again after installing the ring that the leave message names. */
            noNewerRing = WITHOUT("leave-until-newer-ring");
            /* O-6: A node honours a leave message from an earlier ring. */
            noLeaveSequence = WITHOUT("leave-sequence");
            /* O-6: A node keeps its promises when it publishes a ring without a quorum. */
            noNoteDiscard = WITHOUT("discard-before-note");
            /* O-6: A node honours a note from an earlier ring. */
            noNoteSequence = WITHOUT("note-sequence");
            /* O-6: A node honours a note from the ring that it shares with the sender. */
            noStrictNote = WITHOUT("note-strictly-newer");
            /* O-2: A node counts 90 %, which allows only for its own clock. */
            noSecondClock = WITHOUT("margin-for-both-clocks");
            /* O-12: A node keeps its promises after a suspend. */
            noSuspendDiscard = WITHOUT("suspend-ends-lease");
            /* O-12: A node accepts the response to a ping from before a suspend. */
            noSuspendPongs = WITHOUT("suspend-drops-pongs");
            /* O-11: Any promise continues a lease after a gap. */
            noContinuity = WITHOUT("renewal-covers-gap");
            /* O-13: A node keeps its lease when a pong names a newer ring without it. */
            noLeftOut = WITHOUT("left-out-ends-lease");
            /* O-15: A promise from outside the ring does not delay a commit. */
            noOutsideGate = WITHOUT("outside-gate");
            /* O-15: Such a promise also starts a lease. */
            noOutsideExtension = WITHOUT("outside-only-extends");
            /* O-15: A release that is older than the end of its range ends it. */
            noOutsideRelease = WITHOUT("outside-release-sequence");
            /* O-5: A release lifts the wait although this process has had no ring with its sender. */
            noOwnRelease = WITHOUT("release-after-restart");
            /* O-14: A node counts its own lease time instead of a shorter promise. */
            noPromisedTime = WITHOUT("count-promised-time");
            /* O-14: A node holds a longer lease than a peer with shorter times expects. */
            noShortestLease = WITHOUT("lease-of-shortest");
            /* O-14: A node with the longer times does not wait after such a peer's restart. */
            noPeerWait = WITHOUT("wait-for-shorter-peer");
            /* O-14: Two nodes shorten their times within one promise. No rule prevents that. */
            noSingleChange = WITHOUT("one-change-at-a-time");
            /* O-16: A clean stop stores no promise to a member. */
            noStoredPromise = WITHOUT("store-promises");
            /* O-16: It stores no promise from outside the ring. */
            noStoredOutside = WITHOUT("store-outside");
            /* O-16: It does not pass on the promises of the process before. */
            noStoredInherited = WITHOUT("store-inherited");
            /* O-16: The record of an earlier stop still counts after a crash. */
            noSingleUse = WITHOUT("record-used-once");
            /* O-16: A release from an earlier ring ends a stored promise. */
            noInheritedSequence = WITHOUT("stored-release-sequence");
            /* O-17: A node that settles early drops the old promises to its members. */
            noInheritedPromise = WITHOUT("settling-keeps-promises");
            /* O-17: A node settles although a node outside its ring may hold a promise. */
            noSettleCheck = WITHOUT("settling-needs-holders");
            seekCleanRestart = GOAL("clean-restart");
            seekRenewal = GOAL("renewal");
            seekStaleQuorum = GOAL("stale-quorum");
            seekRescue = GOAL("rescue");
            seekFailover = GOAL("failover");
            seekMerge = GOAL("merge");
            seekEviction = GOAL("eviction");
            seekEarlyCommit = GOAL("early-commit");
        };
        assert(nodes <= NODE_LIMIT && holders <= HOLDER_LIMIT && maxSequence <= SEQUENCE_LIMIT);
        formFirstRing();
        skip
    }

    atomic {
        for (n : 1 .. ALL) {
            if
            :: memberSets == 0 || HAS(memberSets, n) -> run Ring(n)
            :: else
            fi
        }
        /* The worst drift for node 0 is that only its own clock is slow. */
        for (n : 0 .. ALL) {
            if
            :: !frozen && (anyDrift || n == ALL - 1) -> run Time(n, 0)
            :: else
            fi
        }
        for (n : 0 .. nodes - 1) {
            if
            :: HAS(suspending | pausing, n) -> run Time(ALL - 1, BIT(n))
            :: else
            fi
        }
        for (n : 0 .. nodes - 1) {
            if
            :: HAS(restarting, n) -> run Restart(n)
            :: else
            fi;
            for (x : 0 .. holders - 1) {
                if
                :: x == n -> run Member(x)
                :: else -> run Pair(x, n)
                fi
            }
        }
    }
}
