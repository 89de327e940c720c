/*
 * A model of three voters, one of which returns to an earlier copy of itself, and of the detection of the divergence
 * that can follow (Z-20). bundles/coordination/spec/replication-model.md states what it covers.
 *
 * Raft's guarantees no longer hold here: a term can have two leaders, and two entries can have the same position. Each
 * entry therefore has a unique value. The model compares values where the product compares fingerprints and checksums.
 */

#define NODES 3
#define COPY NODES
#define ENTRY_LIMIT 4

hidden byte maxTerm, maxEntries, maxValues, revertsMemory, noTerms, noFingerprint, noChecksum;
hidden byte j, agrees, detected, noFalseAlarm;

c_decl {
    \#define SETTING(name) (getenv(name) ? atoi(getenv(name)) : 0)
    \#define WITHOUT(rule) (getenv("WITHOUT") && strcmp(getenv("WITHOUT"), rule) == 0)
}

typedef Member {
    byte term;
    bit isLeader;
    bit hasStopped;
    byte length;
    byte commit;
    byte entryTerm[ENTRY_LIMIT + 1];
    byte value[ENTRY_LIMIT + 1]
}
Member members[NODES + 1];

byte values;
bit hasCopy, hasReverted;

#define ME members[n]
#define PEER members[m]
#define RANK(x) (x.entryTerm[x.length] * (ENTRY_LIMIT + 1) + x.length)
#define MAY_APPEND (ME.length < maxEntries && values < maxValues)

inline appendEntry() {
    values++;
    ME.length++;
    ME.entryTerm[ME.length] = ME.term; ME.value[ME.length] = values;
    printf("node %d appends the value %d at %d in term %d\n", n, values, ME.length, ME.term)
}

inline copy(from, to) {
    members[to].term = members[from].term; members[to].isLeader = members[from].isLeader && revertsMemory;
    members[to].length = members[from].length; members[to].commit = members[from].commit;
    for (j : 1 .. maxEntries) {
        members[to].entryTerm[j] = members[from].entryTerm[j]; members[to].value[j] = members[from].value[j]
    }
}

/* Compares the peer's committed log with the history of terms and the checksum that the leader reports. */
inline compare() {
    for (j : 1 .. PEER.commit) {
        /* The history has only the first index of each term, so the leader's term extends beyond its log. */
        agrees = PEER.entryTerm[j] == (j > ME.length -> ME.term : ME.entryTerm[j]) || noTerms;
        agrees = agrees && (PEER.value[j] == ME.value[j] || noFingerprint ||
                PEER.entryTerm[j] != ME.entryTerm[j] || ME.entryTerm[j] == ME.entryTerm[j - 1]);
        agrees = agrees && (PEER.value[j] == ME.value[j] || noChecksum || j > ME.commit || PEER.commit < ME.commit);
        PEER.hasStopped = PEER.hasStopped || !agrees
    }
}

/* Z-4. The peer keeps its committed entries, and those that have the leader's term at their index. */
inline replicate() {
    for (j : PEER.commit + 1 .. ME.length) {
        if
        :: PEER.entryTerm[j] != ME.entryTerm[j] ->
            PEER.entryTerm[j] = ME.entryTerm[j]; PEER.value[j] = ME.value[j]; PEER.length = j
        :: else
        fi
    }
    for (j : PEER.length + 1 .. maxEntries) { PEER.entryTerm[j] = 0; PEER.value[j] = 0 }
    PEER.commit = (ME.commit > PEER.commit -> ME.commit : PEER.commit)
}

/* A peer that continues must have committed only the leader's values. */
inline follow(isAcknowledged) {
    printf("node %d follows node %d in term %d, acknowledges %d\n", m, n, ME.term, isAcknowledged);
    PEER.term = ME.term; PEER.isLeader = false;
    compare();
    if
    :: PEER.hasStopped
    :: else ->
        replicate();
        ME.commit = (isAcknowledged -> ME.length : ME.commit);
        compare()
    fi;
    noFalseAlarm = !PEER.hasStopped || hasReverted;
    assert(noFalseAlarm);
    /* A leader whose memory is reverted reuses its own positions. Only checksums at the same index reveal that. */
    detected = true;
    for (j : 1 .. (PEER.hasStopped || (revertsMemory && PEER.commit != ME.commit) -> 0 : PEER.commit)) {
        detected = detected && PEER.value[j] == ME.value[j]
    }
    assert(detected)
}

proctype Pair(byte n, m) {
    do
    :: d_step {
        !ME.hasStopped && !PEER.hasStopped && ME.term < maxTerm && PEER.term < maxTerm && MAY_APPEND &&
                RANK(ME) >= RANK(PEER) ->
        ME.term = (ME.term > PEER.term -> ME.term : PEER.term) + 1;
        printf("node %d wins term %d with the vote of node %d\n", n, ME.term, m);
        ME.isLeader = true; PEER.term = ME.term; PEER.isLeader = false;
        appendEntry()
    }
    :: d_step { ME.isLeader && !PEER.hasStopped && PEER.term <= ME.term -> follow(false) }
    :: d_step { ME.isLeader && !PEER.hasStopped && PEER.term <= ME.term && ME.commit < ME.length -> follow(true) }
    od
}

/* The nodes are interchangeable, so only node 0 is reverted. */
proctype Node(byte n) {
    do
    :: d_step { ME.isLeader && MAY_APPEND -> appendEntry() }
    :: d_step { n == 0 && !hasCopy -> printf("node 0 is copied\n"); copy(0, COPY); hasCopy = true }
    :: d_step {
        n == 0 && hasCopy && !hasReverted ->
        printf("node 0 returns to its copy\n");
        copy(COPY, 0);
        for (j : 1 .. maxEntries) { members[COPY].entryTerm[j] = 0; members[COPY].value[j] = 0 }
        members[COPY].term = 0; members[COPY].isLeader = false; members[COPY].length = 0; members[COPY].commit = 0;
        hasReverted = true
    }
    od
}

init {
    byte n, m;

    d_step {
        c_code {
            maxTerm = SETTING("TERMS"); maxEntries = SETTING("ENTRIES"); maxValues = SETTING("VALUES");
            revertsMemory = SETTING("MEMORY");
            /* A member ignores the first indexes of the leader's terms. */
            noTerms = WITHOUT("compare-terms");
            /* A member does not notice that a term had two leaders. */
            noFingerprint = WITHOUT("compare-fingerprints");
            /* A member does not notice that a leader has reused its own positions. */
            noChecksum = WITHOUT("compare-checksums");
        };
        assert(maxEntries <= ENTRY_LIMIT)
    }

    atomic {
        for (n : 0 .. NODES - 1) {
            run Node(n);
            for (m : 1 .. NODES - 1) { run Pair(n, (n + m) % NODES) }
        }
    }
}
