/*
 * A model of the quorum lease, rules O-1 to O-6 in docs/protocol/totem-protocol.md. cnf/checks/check-model runs it, and
 * docs/protocol/lease-model.md states what it covers.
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
hidden int memberSets;
hidden byte noMemberCheck, noLatestEnd, noPromiseKept, noSince, noCurrent, noSendTime, noMargin;
hidden byte noLeaseQuorum, noViewQuorum, noClockAtQuery, noFirstRing, noGate, noForwardGate, noSecondRotation;
hidden byte noWait, noStoredSequence, noSettledQuorum, noSettledCandidates, noSettledOthers, noFreshPong;
hidden byte noLeaveDiscard, noLeaveStop, noNewerRing, noLeaveSequence, noNoteDiscard, noNoteSequence, noStrictNote;
hidden byte seekFailover, seekMerge, seekEviction, seekEarlyCommit;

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
 * Every time is a countdown on its owner's clock. In one step of real time, a slow clock advances by one tick and a
 * fast clock by two. The margin for this drift (O-2) is one half, where the real one for 1 % is 98 %.
 */
#define FAST 2
#define LONGEST_PROMISE (FAST * leaseTicks)
#define COUNT_DOWN(timer, ticks) timer = (timer > (ticks) -> timer - (ticks) : 0)

typedef Node {
    byte committed; /* The last committed ring. Only holders remain as its members once it is not `forming`. */
    byte abandoned; /* The ring before it. Used only without the second rotation. */
    byte wait;      /* The rest of the wait after a restart (O-5). */
    byte settled;   /* The nodes that have reported that they are past their own wait. */
    bit forming     /* Whether the other members may still commit the ring. */
}
Node node[NODE_LIMIT];

/* The state of the promises from one node to one holder. */
typedef Promise {
    byte given;     /* At the promising node: the time left, */
    byte since;     /* the first of its unbroken run of rings with the holder, */
    byte lastRing;  /* and the last ring that it committed with the holder. */
    byte pongTicks; /* In flight: the time that the holder would count, and the two sequence numbers. */
    byte pongSince;
    byte pongCurrent;
    byte held       /* At the holder: the time left. */
}

typedef Holder {
    Promise from[NODE_LIMIT];
    byte installable; /* The committed ring, once all its members have committed it. */
    byte installed;
    byte view;
    byte firstRing;   /* The sequence number at which the lease was acquired, or 0 without a lease. */
    byte leave;       /* The highest sequence numbers in its leave messages and notes, which may arrive at any time. */
    byte note;
    byte evictedAt;   /* For the properties: the newest installable ring that has a quorum and lacks the holder. */
    bit leaving
}
Holder holder[HOLDER_LIMIT];

byte restartsLeft;

#define ME node[n]
#define X holder[x]
#define PROMISE holder[x].from[n]
#define IS_QUORATE(x) (holder[x].firstRing && holder[x].view && (IS_QUORUM(holder[x].view) || noViewQuorum) && \
        (SEQUENCE(holder[x].view) >= holder[x].firstRing || noFirstRing))
#define IS_IN_VIEW_OF(x, y) (SEQUENCE(holder[x].view) > SEQUENCE(holder[y].view) || HAS(holder[y].view, x))

/* Scratch variables, which never carry a value out of a d_step. */
hidden byte i, j, set, ring, holds, notEvicted, onePartition, goalNotReached;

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

inline updateLease(h) {
    countPromises(h);
    holder[h].firstRing = (holds -> (holder[h].firstRing -> holder[h].firstRing : SEQUENCE(holder[h].installed)) : 0)
}

inline discardPromises(h) {
    for (j : 0 .. nodes - 1) { holder[h].from[j].held = 0 }
    holder[h].firstRing = 0
}

/* Queries every holder. Runs after each step that can turn a response into "quorate" or make it wrong. */
inline check() {
    onePartition = holders < 2 || !IS_QUORATE(0) || !IS_QUORATE(1) || IS_IN_VIEW_OF(0, 1) && IS_IN_VIEW_OF(1, 0);
    assert(onePartition);
    for (i : 0 .. holders - 1) {
        notEvicted = !IS_QUORATE(i) || SEQUENCE(holder[i].view) > holder[i].evictedAt;
        assert(notEvicted)
    }
    goalNotReached = !(seekEviction && holder[0].evictedAt ||
            seekFailover && IS_QUORATE(1) && !HAS(holder[1].view, 0) && holder[1].firstRing == 1 ||
            seekMerge && IS_QUORATE(0) && MEMBERS(holder[0].view) == ALL && holder[0].evictedAt);
    assert(goalNotReached)
}

/* O-5: a waiting node learns of every settled node as early as possible, which opens its gate most often. */
inline reportSettled() {
    set = 0;
    for (i : 0 .. nodes - 1) { set = set | (node[i].wait == 0) << i }
    for (i : 0 .. nodes - 1) { node[i].settled = (node[i].wait -> node[i].settled | set : 0) }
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
#define OWES(x) ((x) < holders && !HAS(members, x) && holder[x].from[n].given)
#define IS_REPRESENTATIVE ((members & (BIT(n) - 1)) == 0)
#define PROMISES_ALLOW (!OWES(0) && !OWES(1) || noGate || noForwardGate && !IS_REPRESENTATIVE)
#define SETTLED ((ME.settled | noSettledOthers << n) & (noSettledCandidates -> ALL : members))
#define WAIT_ALLOWS (!ME.wait || members == ALL || IS_QUORUM(SETTLED) || noSettledQuorum && SETTLED)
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
            fi
        }
        for (i : 0 .. nodes - 1) { node[i].forming = node[i].forming && node[i].committed != ME.committed }
    :: else
    fi
}

inline commit() {
    printf("node %d commits ring %d of nodes", n, sequence);
    printNodes(members);
    goalNotReached = !(seekEarlyCommit && ME.wait && IS_QUORUM(members) && members != ALL);
    assert(goalNotReached);
    ME.abandoned = (noSecondRotation && ME.forming -> ME.committed : 0);
    ME.committed = RING(sequence, members);
    ME.forming = true;
    for (i : 0 .. holders - 1) {
        if
        :: i == n -> holder[i].installable = 0
        :: i != n && HAS(members, i) ->
            holder[i].from[n].since = (holder[i].from[n].since -> holder[i].from[n].since : sequence);
            holder[i].from[n].lastRing = (leaves || notes -> sequence : 0)
        :: else ->
            holder[i].from[n].since = 0;
            holder[i].from[n].given = (noPromiseKept -> 0 : holder[i].from[n].given)
        fi
    }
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

/* O-2 */
#define MAY_ACCEPT (X.installed && !X.leaving && PROMISE.pongTicks > PROMISE.held && \
        (PROMISE.pongSince <= SEQUENCE(X.installed) || noSince) && \
        (SEQUENCE(X.installed) <= PROMISE.pongCurrent || noCurrent))

inline accept() {
    printf("node %d accepts the promise of node %d for %d ticks\n", x, n, PROMISE.pongTicks);
    updateLease(x);
    PROMISE.held = PROMISE.pongTicks;
    updateLease(x);
    check()
}

inline dropPong(promise) {
    promise.pongTicks = 0; promise.pongSince = 0; promise.pongCurrent = 0
}

/* O-1: node n responds to a ping that holder x sent `age` ticks ago. */
inline givePromise() {
    printf("node %d promises node %d %d ticks\n", n, x, FAST * ticks);
    PROMISE.given = (PROMISE.given > FAST * ticks && !noLatestEnd -> PROMISE.given : FAST * ticks);
    PROMISE.pongTicks = (noMargin -> FAST * ticks : ticks) - (noSendTime -> 0 : age);
    PROMISE.pongSince = PROMISE.since;
    PROMISE.pongCurrent = SEQUENCE(ME.committed);
    if
    :: HAS(delayed, n)
    :: else ->
        if
        :: MAY_ACCEPT -> accept()
        :: else
        fi;
        dropPong(PROMISE)
    fi
}

/* The messages between holder x and node n. A pong stays in flight after it arrives, which includes duplicates. */
proctype Pair(byte x, n) {
    byte ticks, age;
    do
    :: atomic {
        HAS(ME.committed, x) || noMemberCheck ->
        choose(ticks, 1, leaseTicks);
        choose(age, 0, ticks - 1);
        skip;
        d_step { givePromise(); ticks = 0; age = 0 }
    }
    :: d_step { MAY_ACCEPT -> accept(); skip }
    :: d_step {
        PROMISE.given && X.leave && (X.leave >= PROMISE.lastRing || noLeaveSequence) ->
        printf("node %d honours the leave message of node %d\n", n, x);
        PROMISE.given = 0
    }
    :: d_step {
        PROMISE.given && X.note && (X.note + noStrictNote > PROMISE.lastRing || noNoteSequence) ->
        printf("node %d honours the note of node %d\n", n, x);
        PROMISE.given = 0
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
    fi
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

/* A restart keeps only the ring sequence number. Messages from and to the old process stay in flight. */
proctype Restart(byte n) {
    do
    :: d_step {
        restartsLeft ->
        printf("node %d restarts\n", n);
        restartsLeft--;
        ME.committed = RING((noStoredSequence -> 1 : SEQUENCE(ME.committed)), 0);
        ME.forming = false;
        ME.wait = (noWait -> 0 : LONGEST_PROMISE);
        ME.settled = (noFreshPong -> ALL - BIT(n) : 0);
        for (i : 0 .. holders - 1) {
            holder[i].from[n].given = 0; holder[i].from[n].since = 0; holder[i].from[n].lastRing = 0
        }
        if
        :: n < holders ->
            discardPromises(n);
            holder[n].installable = 0; holder[n].installed = 0; holder[n].view = 0; holder[n].leaving = false
        :: else
        fi;
        reportSettled();
        forgetFailedRings();
        skip
    }
    od
}

#define TICKS(n) (HAS(fast, n) -> FAST : 1)

/* One step of real time, in which the clocks of the nodes in `fast` are fast. */
proctype Time(byte fast) {
    do
    :: d_step {
        printf("time passes; fast clocks:");
        printNodes(fast);
        for (i : 0 .. nodes - 1) { COUNT_DOWN(node[i].wait, TICKS(i)) }
        for (i : 0 .. holders - 1) {
            for (j : 0 .. nodes - 1) {
                COUNT_DOWN(holder[i].from[j].given, TICKS(j));
                COUNT_DOWN(holder[i].from[j].held, TICKS(i));
                COUNT_DOWN(holder[i].from[j].pongTicks, (noSendTime -> 0 : TICKS(i)));
                if
                :: holder[i].from[j].pongTicks == 0 -> dropPong(holder[i].from[j])
                :: else
                fi
            }
            if
            :: noClockAtQuery
            :: else -> updateLease(i)
            fi
        }
        reportSettled();
        skip
    }
    od
}

/* All nodes begin in ring 1, and every holder has the longest promise from every other node. */
inline formFirstRing() {
    for (j : 0 .. nodes - 1) { node[j].committed = RING(1, HOLDERS) }
    for (i : 0 .. holders - 1) {
        holder[i].installed = RING(1, ALL);
        holder[i].view = RING(1, ALL);
        holder[i].firstRing = 1;
        for (j : 0 .. nodes - 1) {
            if
            :: i != j ->
                holder[i].from[j].given = LONGEST_PROMISE;
                holder[i].from[j].held = leaseTicks;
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
            noMemberCheck = WITHOUT("promise-to-members");
            noLatestEnd = WITHOUT("latest-end");
            noPromiseKept = WITHOUT("promise-outlives-ring");
            noSince = WITHOUT("accept-checks-since");
            noCurrent = WITHOUT("accept-checks-current");
            noSendTime = WITHOUT("count-from-ping");
            noMargin = WITHOUT("drift-margin");
            noLeaseQuorum = WITHOUT("lease-needs-quorum");
            noViewQuorum = WITHOUT("view-needs-quorum");
            noClockAtQuery = WITHOUT("clock-at-query");
            noFirstRing = WITHOUT("first-ring-sequence");
            noGate = WITHOUT("gate");
            noForwardGate = WITHOUT("gate-at-every-member");
            noSecondRotation = WITHOUT("second-rotation");
            noWait = WITHOUT("restart-wait");
            noStoredSequence = WITHOUT("stored-sequence");
            noSettledQuorum = WITHOUT("settled-quorum");
            noSettledCandidates = WITHOUT("settled-candidates");
            noSettledOthers = WITHOUT("settled-excludes-self");
            noFreshPong = WITHOUT("settled-after-start");
            noLeaveDiscard = WITHOUT("discard-before-leave");
            noLeaveStop = WITHOUT("leave-stops-accepting");
            noNewerRing = WITHOUT("leave-until-newer-ring");
            noLeaveSequence = WITHOUT("leave-sequence");
            noNoteDiscard = WITHOUT("discard-before-note");
            noNoteSequence = WITHOUT("note-sequence");
            noStrictNote = WITHOUT("note-strictly-newer");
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
            :: !frozen && (anyDrift || n == ALL - 1) -> run Time(n)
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
