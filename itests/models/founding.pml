/*
 * A model of the founding of a group with three named voters (Z-9). docs/protocol/replication-model.md states what it
 * covers.
 *
 * A request for a vote may arrive at any time during its campaign, or never, and a candidate may count its votes at any
 * later time. That includes a voter that the others cannot reach, for example because of a stale DNS answer.
 */

#define NODES 3
#define ALL 7
#define COUNT(set) (((set) & 1) + (((set) >> 1) & 1) + (((set) >> 2) & 1))

hidden byte maxTerm, goal, noAllVoters, noStateCheck, noIdentities, noWithdrawal;
hidden byte j, set, oneLineage, goalNotReached;

c_decl {
    \#define SETTING(name) (getenv(name) ? atoi(getenv(name)) : 0)
    \#define WITHOUT(rule) (getenv("WITHOUT") && strcmp(getenv("WITHOUT"), rule) == 0)
}

typedef Member {
    byte term;
    byte lineage; /* 0 for a member without state. */
    bit isLeader;
    byte votes;   /* The nodes that have voted in its campaign, or 0 if it has none. */
    byte named    /* The nodes that still have the identity which its request names. */
}
Member members[NODES];

byte lineages;     /* The number of foundings. */
byte acknowledged; /* The lineages that have acknowledged a write. */
byte diskLossesLeft;

#define ME members[n]
#define MAY_VOTE(m) ((members[m].lineage == 0 || noStateCheck) && members[m].term < ME.term)

/* A majority that has the leader's lineage acknowledges a write. No member may then have the writes of another one. */
inline write() {
    set = 0;
    oneLineage = true;
    for (j : 0 .. NODES - 1) {
        set = set | (members[j].lineage == ME.lineage) << j;
        oneLineage = oneLineage && (members[j].lineage == ME.lineage || !(acknowledged & 1 << members[j].lineage))
    }
    if
    :: COUNT(set) >= 2 ->
        printf("node %d acknowledges a write in lineage %d\n", n, ME.lineage);
        assert(oneLineage);
        goalNotReached = !(goal && acknowledged && !(acknowledged & 1 << ME.lineage));
        assert(goalNotReached);
        acknowledged = acknowledged | 1 << ME.lineage
    :: else
    fi
}

proctype Node(byte n) {
    do
    :: d_step {
        ME.lineage == 0 && ME.term < maxTerm ->
        ME.term++; ME.votes = 1 << n; ME.named = ALL;
        printf("node %d campaigns in term %d\n", n, ME.term)
    }
    :: d_step {
        (ME.votes == ALL || (noAllVoters && COUNT(ME.votes) >= 2)) && lineages < 3 ->
        lineages++;
        ME.lineage = lineages; ME.isLeader = true; ME.votes = 0; ME.named = 0;
        printf("node %d founds lineage %d\n", n, ME.lineage)
    }
    :: d_step { ME.isLeader -> write() }
    :: d_step {
        diskLossesLeft > 0 ->
        printf("node %d loses its disk\n", n);
        diskLossesLeft--;
        for (j : 0 .. NODES - 1) { members[j].named = members[j].named & ~(!noIdentities << n) }
        ME.term = 0; ME.lineage = 0; ME.isLeader = false; ME.votes = 0; ME.named = 0
    }
    od
}

/* The steps in which node m follows node n. */
proctype Pair(byte n, m) {
    do
    :: d_step {
        (ME.named & 1 << m) && MAY_VOTE(m) ->
        printf("node %d votes for node %d in term %d\n", m, n, ME.term);
        ME.votes = ME.votes | 1 << m;
        members[m].term = ME.term;
        if
        :: noWithdrawal
        :: else -> members[m].votes = 0; members[m].named = 0
        fi
    }
    /* Terms are compared only within a lineage, so a vote for another founder does not prevent this. */
    :: d_step {
        ME.isLeader && members[m].lineage == 0 ->
        printf("node %d joins lineage %d\n", m, ME.lineage);
        members[m].lineage = ME.lineage; members[m].votes = 0; members[m].named = 0
    }
    od
}

init {
    byte n, m;

    d_step {
        c_code {
            maxTerm = SETTING("TERMS"); now.diskLossesLeft = SETTING("DISK_LOSSES"); goal = getenv("GOAL") != NULL;
            /* A majority of the voters founds a lineage. */
            noAllVoters = WITHOUT("found-with-all");
            /* A member with state votes for a founder. */
            noStateCheck = WITHOUT("founders-have-no-state");
            /* The vote of a member that has lost its disk since the request counts. */
            noIdentities = WITHOUT("founders-named-first");
            /* A founder continues its campaign after it has voted for another. */
            noWithdrawal = WITHOUT("vote-ends-founding");
        }
    }

    atomic {
        for (n : 0 .. NODES - 1) {
            run Node(n);
            for (m : 1 .. NODES - 1) { run Pair(n, (n + m) % NODES) }
        }
    }
}
