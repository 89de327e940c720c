/*
 * A model of the changes of addresses and voters (Z-17). bundles/coordination/spec/replication-model.md states what it
 * covers.
 *
 * Two operators add and remove nodes concurrently. Each call takes two steps, and may stop after the first. The nodes 0
 * to 2 vote at first, and node 3 is new. Raft appears as a log whose uncommitted entries a change of leader may drop.
 */

#define NODES 4
#define PENDING_LIMIT 2
#define COUNT(set) (((set) & 1) + (((set) >> 1) & 1) + (((set) >> 2) & 1) + (((set) >> 3) & 1))

hidden byte running, goal, noVersion, noVoterCheck, noAddressCheck, noLatest, noCatchUp, noVotersOnly;
hidden byte j, votersHaveAddresses, noLostChange, canUndo, goalNotReached;

c_decl {
    \#define SETTING(name) (getenv(name) ? atoi(getenv(name)) : 0)
    \#define WITHOUT(rule) (getenv("WITHOUT") && strcmp(getenv("WITHOUT"), rule) == 0)
}

/* The configuration at one entry. Both sets have one bit for each node. */
typedef Configuration {
    byte voters;
    byte listed; /* The nodes with an address. */
    byte version
}

/* The last committed configuration, and then the uncommitted ones. */
Configuration log[PENDING_LIMIT + 1];
byte length;
byte callsLeft;

#define COMMITTED log[0]
#define LATEST log[length]
#define CHECKED log[(noLatest -> 0 : length)]
#define HAS_MAJORITY(set) (2 * COUNT((set) & running) > COUNT(set))
#define CAN_COMMIT HAS_MAJORITY((noVotersOnly -> LATEST.listed : LATEST.voters))

inline put(index, newVoters, newListed, newVersion) {
    log[index].voters = newVoters; log[index].listed = newListed; log[index].version = newVersion
}

inline append(newVoters, newListed, newVersion) {
    put(length + 1, newVoters, newListed, newVersion);
    length++;
    printf("node of the leader appends the voters %x and the addresses %x\n", LATEST.voters, LATEST.listed);
    votersHaveAddresses = (LATEST.voters & ~LATEST.listed) == 0;
    assert(votersHaveAddresses);
    /* An undo is another entry, so it only needs a group that can still commit. */
    canUndo = CAN_COMMIT;
    assert(canUndo)
}

/* The caller derives the new addresses from the committed ones, and its request reaches the leader after any delay. */
inline changeAddresses(next) {
    d_step { wanted = next; version = COMMITTED.version + 1; isNeeded = wanted != COMMITTED.listed };
    d_step {
        length < PENDING_LIMIT ->
        if
        :: isNeeded && (version > LATEST.version || noVersion) && (!(CHECKED.voters & ~wanted) || noVoterCheck) ->
            noLostChange = ((wanted ^ LATEST.listed) & ~node) == 0;
            assert(noLostChange);
            append(LATEST.voters, wanted, version)
        :: else
        fi;
        wanted = 0; version = 0; isNeeded = false
    }
}

/* Z-7 and Z-8. The leader changes one voter at a time, and promotes a node only when that has caught up. */
inline changeVoters(next) {
    d_step {
        length < PENDING_LIMIT && LATEST.voters == COMMITTED.voters ->
        if
        :: next > LATEST.voters && ((running & node) || noCatchUp) && ((CHECKED.listed & node) || noAddressCheck) ->
            append(next, LATEST.listed, LATEST.version)
        :: next < LATEST.voters && HAS_MAJORITY(next) -> append(next, LATEST.listed, LATEST.version)
        :: else
        fi
    }
}

/* A step does not wait for the result of the previous one, which covers calls that are repeated or given up. */
proctype Operator() {
    byte node, wanted, version;
    bit isNeeded;
    do
    :: atomic { callsLeft > 0 -> callsLeft--; select (node : 2 .. NODES - 1); node = 1 << node };
        if
        :: changeAddresses(COMMITTED.listed | node); changeVoters((LATEST.voters | node))
        :: changeVoters((LATEST.voters & ~node)); changeAddresses(COMMITTED.listed & ~node)
        fi;
        node = 0
    od
}

proctype Raft() {
    do
    :: d_step {
        length > 0 && CAN_COMMIT ->
        printf("term of the leader commits an entry\n");
        goalNotReached = !(goal && COMMITTED.listed == 15 && log[1].listed == 7);
        assert(goalNotReached);
        for (j : 1 .. length) { put(j - 1, log[j].voters, log[j].listed, log[j].version) }
        put(length, 0, 0, 0);
        length--
    }
    :: d_step { length > 0 -> printf("term of a new leader drops an entry\n"); put(length, 0, 0, 0); length-- }
    od
}

init {
    d_step {
        c_code {
            running = SETTING("RUNNING"); now.callsLeft = SETTING("CALLS"); goal = getenv("GOAL") != NULL;
            /* The leader accepts addresses that were derived from an older version. */
            noVersion = WITHOUT("addresses-have-version");
            /* The leader accepts addresses that lack a voter. */
            noVoterCheck = WITHOUT("voter-keeps-address");
            /* The leader promotes a node that has no address. */
            noAddressCheck = WITHOUT("address-before-voter");
            /* The leader checks these two rules against its committed entries only. */
            noLatest = WITHOUT("check-latest-addresses");
            /* The leader promotes a node that does not run. */
            noCatchUp = WITHOUT("catch-up-before-voter");
            /* A change needs a majority of all nodes with an address. */
            noVotersOnly = WITHOUT("only-voters-count");
        };
        put(0, 7, 7, 0)
    }

    atomic { run Raft(); run Operator(); run Operator() }
}
