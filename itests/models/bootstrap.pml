/*
 * A model of the bootstrap of a group with three named voters (Z-9). bundles/coordination/spec/replication-model.md
 * states what it covers.
 *
 * A request for a vote may arrive at any time during its campaign, or never, and a candidate may count its votes at any
 * later time. That includes a voter that the others cannot reach, for example because of a stale DNS answer.
 */

#define NODES 3
#define ALL 7
#define COUNT(set) (((set) & 1) + (((set) >> 1) & 1) + (((set) >> 2) & 1))

hidden byte maxTerm, goal, noAllVoters, noStateCheck, noIdentities, noWithdrawal;
hidden byte j, set, oneClusterId, goalNotReached;

c_decl {
    \#define SETTING(name) (getenv(name) ? atoi(getenv(name)) : 0)
    \#define WITHOUT(rule) (getenv("WITHOUT") && strcmp(getenv("WITHOUT"), rule) == 0)
}

typedef Member {
    byte term;
    byte clusterId; /* 0 for a member without state. */
    bit isLeader;
    byte votes;   /* The nodes that have voted in its campaign, or 0 if it has none. */
    byte named    /* The nodes that still have the identity which its request names. */
}
Member members[NODES];

byte clusterIds;     /* The number of bootstraps. */
byte acknowledged; /* The cluster ids that have acknowledged a write. */
byte diskLossesLeft;

#define ME members[n]
#define MAY_VOTE(m) ((members[m].clusterId == 0 || noStateCheck) && members[m].term < ME.term)

/*
 * A majority that has the leader's cluster id acknowledges a write. No member may then have the writes of another one.
 */
inline write() {
    set = 0;
    oneClusterId = true;
    for (j : 0 .. NODES - 1) {
        set = set | (members[j].clusterId == ME.clusterId) << j;
        oneClusterId = oneClusterId &&
            (members[j].clusterId == ME.clusterId || !(acknowledged & 1 << members[j].clusterId))
    }
    if
    :: COUNT(set) >= 2 ->
        printf("node %d acknowledges a write in cluster id %d\n", n, ME.clusterId);
        assert(oneClusterId);
        goalNotReached = !(goal && acknowledged && !(acknowledged & 1 << ME.clusterId));
        assert(goalNotReached);
        acknowledged = acknowledged | 1 << ME.clusterId
    :: else
    fi
}

proctype Node(byte n) {
    do
    :: d_step {
        ME.clusterId == 0 && ME.term < maxTerm ->
        ME.term++; ME.votes = 1 << n; ME.named = ALL;
        printf("node %d campaigns in term %d\n", n, ME.term)
    }
    :: d_step {
        (ME.votes == ALL || (noAllVoters && COUNT(ME.votes) >= 2)) && clusterIds < 3 ->
        clusterIds++;
        ME.clusterId = clusterIds; ME.isLeader = true; ME.votes = 0; ME.named = 0;
        printf("node %d bootstraps cluster id %d\n", n, ME.clusterId)
    }
    :: d_step { ME.isLeader -> write() }
    :: d_step {
        diskLossesLeft > 0 ->
        printf("node %d loses its disk\n", n);
        diskLossesLeft--;
        for (j : 0 .. NODES - 1) { members[j].named = members[j].named & ~(!noIdentities << n) }
        ME.term = 0; ME.clusterId = 0; ME.isLeader = false; ME.votes = 0; ME.named = 0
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
    /* Terms are compared only within a cluster id, so a vote for another candidate does not prevent this. */
    :: d_step {
        ME.isLeader && members[m].clusterId == 0 ->
        printf("node %d joins cluster id %d\n", m, ME.clusterId);
        members[m].clusterId = ME.clusterId; members[m].votes = 0; members[m].named = 0
    }
    od
}

init {
    byte n, m;

    d_step {
        c_code {
            maxTerm = SETTING("TERMS"); now.diskLossesLeft = SETTING("DISK_LOSSES"); goal = getenv("GOAL") != NULL;
            /* A majority of the voters bootstraps a cluster. */
            noAllVoters = WITHOUT("bootstrap-with-all");
            /* A member with state votes for a bootstrap. */
            noStateCheck = WITHOUT("voters-have-no-state");
            /* The vote of a member that has lost its disk since the request counts. */
            noIdentities = WITHOUT("voters-named-first");
            /* A candidate continues its campaign after it has voted for another. */
            noWithdrawal = WITHOUT("vote-ends-bootstrap");
        }
    }

    atomic {
        for (n : 0 .. NODES - 1) {
            run Node(n);
            for (m : 1 .. NODES - 1) { run Pair(n, (n + m) % NODES) }
        }
    }
}
