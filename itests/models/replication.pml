/*
 * A model of the replication protocol in bundles/coordination/spec/replication.md. itests/models/check runs it, and
 * bundles/coordination/spec/replication-model.md states what it covers.
 *
 * Messages are not queued. The log of each term's leader, the acknowledgements and the votes stay available after they
 * are sent, and a member may act on any of them at any time, or never. That includes every loss, delay, duplication,
 * reordering and partition, and messages from members that have since crashed or lost their disk.
 */

#define NODE_LIMIT 4
#define TERM_LIMIT 4
#define ENTRY_LIMIT 6

/* The bounds and the removed rule come from the environment, so that one compiled verifier serves all runs. */
hidden byte nodes, firstSize, firstVoters, firstChanging, firstLeaving, maxTerm, maxEntries, changeable, diskLosses;
hidden byte noNewIdentity, noSingleVote, noLogCheck, noTermSync, noCandidateSync, noTermCheck, noSyncBeforeAck;
hidden byte noTermBeforeAck, noCommitTerm, noChangeCommitted, noOwnEntry, noVacate;
hidden byte noMinority, noStable, noKnownCommitted, noAllSurvivors, noEarlyChoice, noVotingCandidate, noAllForLearner;
hidden byte noRestartRule, noOwnLog, noAckTerm, noOwnSync;

c_decl {
    \#define SETTING(name) (getenv(name) ? atoi(getenv(name)) : 0)
    \#define WITHOUT(rule) (getenv("WITHOUT") && strcmp(getenv("WITHOUT"), rule) == 0)
}

/* An identity is one bit: bit n for the first identity of node n, and bit n + 4 for the one after a lost disk. */
#define IDENTITY_NUMBER(n) ((n) + 4 * ((replaced >> (n)) & 1))
#define IDENTITY(n) (1 << IDENTITY_NUMBER(n))
#define IDENTITIES_OF(nodeSet) ((nodeSet) * 17)
#define COUNT4(set) (((set) & 1) + (((set) >> 1) & 1) + (((set) >> 2) & 1) + (((set) >> 3) & 1))
#define COUNT(set) (COUNT4(set) + COUNT4((set) >> 4))

/* A configuration (Z-2) has the voters' identities in bits 0 to 7, their nodes in 8 to 11, and a flag. */
#define CHANGING 4096
#define VOTERS(c) ((c) & 255)
#define VOTER_NODE(n) (256 << (n))
#define MAJORITY(c) (COUNT4((c) >> 8) / 2 + 1)
#define IS_QUORUM(set, c) (COUNT((set) & VOTERS(c)) >= MAJORITY(c))

/* The voting identities whose node has lost its disk, and the configuration with their successors instead. */
#define DEAD(c) ((c) & replaced)
#define TAKEN_OVER(c) ((c) - DEAD(c) + (DEAD(c) << 4))

/* What the leader of a term has sent and received. Indexes begin at 1. */
typedef Term {
    byte length;
    byte entryTerm[ENTRY_LIMIT + 1];
    short config[ENTRY_LIMIT + 1]; /* The configuration that is in force at each entry. */
    bit late[ENTRY_LIMIT + 1];     /* Whether a token at least as high was granted before the entry was proposed. */
    byte acks[ENTRY_LIMIT + 1];    /* The identities that have acknowledged each uncommitted entry. */
    byte commit
}
Term terms[TERM_LIMIT + 1];

/* A member's log is the first `length` entries of the log of the leader of `lastTerm`. */
typedef Member {
    byte term;
    byte lastTerm;
    byte length;
    byte syncedTerm;
    byte syncedLength;
    byte matched;      /* The index to acknowledge after the next sync. */
    byte campaignTerm; /* The term that `votes` belongs to. */
    byte votes;
    short takeover;    /* The configuration that the candidate wants to append (Z-10), or 0. */
    bit hasVoteLeft;   /* Whether this process has entered its term without voting. */
    bit candidate;
    bit leader
}
Member members[NODE_LIMIT];

byte replaced; /* The nodes whose first identity is dead. */
byte crashesLeft, diskLossesLeft;

/* The acting member, the record of its current term, and its latest configuration. */
#define ME members[n]
#define LED terms[ME.term]
#define CONFIG terms[ME.lastTerm].config[ME.length]
#define HAS_ENTRY(t, i) (ME.length >= (i) && terms[ME.lastTerm].entryTerm[i] == terms[t].entryTerm[i])
#define LOG_RANK(m) (members[m].lastTerm * (ENTRY_LIMIT + 1) + members[m].length)

/* Scratch variables, which never carry a value out of a d_step. */
hidden byte j, k, u, holds, oneLeaderPerTerm, agreement, durability, uniqueTokens, risingTokens, appliesLeadersEntry;
hidden short next;

/* Every entry counts as a write that is acknowledged when it commits. Its index is its fencing token (Z-15). */
inline checkProperties() {
    agreement = true; durability = true; uniqueTokens = true; risingTokens = true;
    for (j : 1 .. maxTerm) {
        for (k : 1 .. terms[j].commit) {
            risingTokens = risingTokens && !terms[j].late[k];
            for (u : j + 1 .. maxTerm) {
                holds = terms[u].entryTerm[k] == terms[j].entryTerm[k];
                durability = durability && (terms[u].length == 0 || holds);
                uniqueTokens = uniqueTokens && (terms[u].commit < k || holds);
                agreement = agreement && (terms[u].commit < k || (holds && terms[u].config[k] == terms[j].config[k]))
            }
        }
    }
    assert(uniqueTokens);
    assert(risingTokens);
    assert(agreement);
    assert(durability)
}

/* Z-6. A member that has the entry may use any configuration from there on, because its log may end anywhere. */
inline advanceCommit() {
    u = LED.commit;
    for (j : u + 1 .. LED.length) {
        for (k : j .. LED.length) {
            LED.commit = (IS_QUORUM(LED.acks[j], LED.config[k]) -> j : LED.commit)
        }
    }
    if
    :: LED.commit > u ->
        printf("term %d commits entry %d\n", ME.term, LED.commit);
        for (j : 1 .. LED.commit) { LED.acks[j] = 0 }
        checkProperties()
    :: else
    fi
}

/* Z-6. Acknowledgements count only for entries of the current term. */
inline acknowledge() {
    if
    :: ME.matched > 0 ->
        for (j : LED.commit + 1 .. ME.matched) {
            if
            :: LED.entryTerm[j] == ME.term || noCommitTerm -> LED.acks[j] = LED.acks[j] | IDENTITY(n)
            :: else
            fi
        }
        ME.matched = 0;
        advanceCommit()
    :: else
    fi
}

/*
 * Z-6. A member counts the acknowledgements itself, with the log and the configuration that it has. Those of committed
 * entries are no longer recorded, so they count as a majority.
 */
inline countAcknowledgements() {
    appliesLeadersEntry = true; holds = false;
    for (j : 1 .. ME.length) {
        k = LED.acks[j] | (noOwnSync -> IDENTITY(n) : 0);
        for (u : 1 .. (noAckTerm -> ME.term : 0)) { k = k | terms[u].acks[j] }
        if
        :: (terms[ME.lastTerm].entryTerm[j] == ME.term || noOwnLog) && (j <= LED.commit || IS_QUORUM(k, CONFIG)) ->
            appliesLeadersEntry = appliesLeadersEntry && HAS_ENTRY(ME.term, j);
            holds = holds || j > LED.commit;
            LED.commit = (j > LED.commit -> j : LED.commit)
        :: else
        fi
    }
    assert(appliesLeadersEntry);
    if
    :: holds -> printf("node %d commits entry %d in term %d\n", n, LED.commit, ME.term); checkProperties()
    :: else
    fi
}

/* Z-5 */
inline sync() {
    ME.syncedTerm = (noTermBeforeAck && crashesLeft > 0 && !ME.candidate -> ME.syncedTerm : ME.term);
    ME.syncedLength = ME.length;
    acknowledge()
}

/* Once no crash can follow, a delayed sync differs from an immediate one only by a delayed acknowledgement. */
inline finishStep() {
    if
    :: crashesLeft == 0 -> sync()
    :: crashesLeft > 0 && noSyncBeforeAck -> acknowledge()
    :: else
    fi
}

inline endCampaign() {
    ME.candidate = false; ME.campaignTerm = 0; ME.votes = 0; ME.takeover = 0
}

inline enterTerm(newTerm) {
    if
    :: newTerm > ME.term -> ME.term = newTerm; ME.leader = false; ME.matched = 0; endCampaign()
    :: else
    fi
}

/* The leader's entry is available to the others before the leader has synced it (Z-4). */
inline propose(newConfig) {
    printf("node %d appends entry %d in term %d: voters %x, identities %x, changing %d\n",
            n, LED.length + 1, ME.term, (newConfig >> 8) & 15, VOTERS(newConfig), newConfig / CHANGING);
    LED.config[LED.length + 1] = newConfig;
    LED.length++;
    LED.entryTerm[LED.length] = ME.term;
    for (j : 1 .. maxTerm) { LED.late[LED.length] = LED.late[LED.length] || terms[j].commit >= LED.length }
    ME.lastTerm = ME.term; ME.length = LED.length; ME.matched = LED.length;
    advanceCommit();
    finishStep()
}

/* Z-4. The message carries the entries of the leader of term t up to index i, or a snapshot of them. */
inline receiveAppend(t, i) {
    printf("node %d receives the log of term %d up to entry %d\n", n, t, i);
    ME.hasVoteLeft = ME.hasVoteLeft || t > ME.term;
    enterTerm(t);
    if
    :: HAS_ENTRY(t, i)
    :: else ->
        do
        :: ME.syncedLength > 0 && (ME.syncedLength > i || !HAS_ENTRY(t, ME.syncedLength)) -> ME.syncedLength--
        :: else -> break
        od;
        ME.lastTerm = terms[t].entryTerm[i]; ME.length = i
    fi;
    ME.matched = (t == ME.term && i > ME.matched -> i : ME.matched);
    finishStep()
}

/* Sets `holds` if Z-10 lets node n replace the dead identities in its latest configuration. */
inline mayTakeOver() {
    next = CONFIG;
    k = ME.length;
    do
    :: k > 1 && terms[ME.lastTerm].config[k - 1] == next -> k--
    :: else -> break
    od;
    holds = noKnownCommitted;
    for (j : 1 .. maxTerm) { holds = holds || (terms[j].commit >= k && HAS_ENTRY(j, k)) }
    holds = holds && (next & IDENTITY(n)) && DEAD(next) != 0 && ME.length < maxEntries &&
        (COUNT4(DEAD(next)) < MAJORITY(next) || noMinority) &&
        (!(next & CHANGING) || noStable)
}

inline becomeLeaderIfElected() {
    if
    :: noEarlyChoice && ME.candidate -> mayTakeOver(); ME.takeover = (holds -> TAKEN_OVER(next) : 0)
    :: else
    fi;
    next = (ME.takeover -> ME.takeover : CONFIG);
    /*
     * A takeover needs the vote of every survivor, and so learns the term of a survivor that campaigns. It does not
     * learn the term of a candidate that is a learner, which may hold votes of the dead and therefore needs all votes
     * too. The code exempts the small configurations in which it never takes over, and the model the scenarios without
     * one.
     */
    k = !(next & IDENTITY(n)) && diskLosses && !noAllForLearner && !noVotingCandidate;
    k = (ME.takeover -> !noAllSurvivors : k);
    holds = IS_QUORUM(ME.votes, next) && (!k || (ME.votes & VOTERS(next)) == VOTERS(next));
    if
    :: ME.candidate && holds ->
        printf("node %d wins term %d, takeover %d\n", n, ME.term, ME.takeover != 0);
        oneLeaderPerTerm = LED.length == 0;
        assert(oneLeaderPerTerm);
        for (j : 1 .. ME.length) {
            LED.entryTerm[j] = terms[ME.lastTerm].entryTerm[j];
            LED.config[j] = terms[ME.lastTerm].config[j];
            LED.late[j] = terms[ME.lastTerm].late[j]
        }
        LED.length = ME.length;
        checkProperties();
        ME.syncedTerm = ME.term;
        endCampaign();
        ME.leader = true;
        if
        :: ME.length < maxEntries -> propose(next)
        :: else
        fi
    :: else
    fi
}

/* Z-3. Node m grants its vote to node n, and syncs the term first. Its log may stay unsynced. */
inline collectVote() {
    printf("node %d votes for node %d in term %d\n", m, n, ME.term);
    ME.votes = ME.votes | IDENTITY(m);
    if
    :: m != n && (members[m].term < ME.term || members[m].hasVoteLeft) ->
        members[m].matched = (members[m].term < ME.term -> 0 : members[m].matched);
        members[m].term = ME.term; members[m].hasVoteLeft = false;
        members[m].syncedTerm = (noTermSync && crashesLeft > 0 -> members[m].syncedTerm : ME.term);
        members[m].leader = false;
        members[m].candidate = false; members[m].campaignTerm = 0; members[m].votes = 0; members[m].takeover = 0
    :: else
    fi
}

/*
 * Z-3. A candidate enters its term before it sends its request. That affects no other member before the first vote, so
 * both are one step. A candidate may skip terms, which stands for the campaigns that received no vote. Nothing but a
 * higher term or a crash ends a campaign: its request may arrive after any change of the process group.
 */
inline campaign(t) {
    k = (ME.campaignTerm == t -> ME.votes : 0);
    enterTerm(t);
    ME.hasVoteLeft = false; ME.candidate = true; ME.campaignTerm = t; ME.votes = k | IDENTITY(n);
    ME.takeover = (takesOver -> TAKEN_OVER(CONFIG) : 0);
    if
    :: noCandidateSync && crashesLeft > 0
    :: else -> sync()
    fi;
    collectVote()
}

/* Z-7 and Z-8. Proposes the change of the given kind for node m, if the rules allow it. */
#define BEGIN_OR_END 0
#define VACATE_OR_FILL 1
#define ADD_OR_REMOVE 2
inline reconfigure(kind) {
    next = CONFIG;
    holds = LED.entryTerm[LED.commit] == ME.term || noOwnEntry;
    for (j : (LED.commit > 0 -> LED.commit + 1 : ME.length) .. ME.length) {
        holds = holds && (j == 1 || LED.config[j] == LED.config[j - 1] || noChangeCommitted)
    }
    k = next & IDENTITIES_OF(1 << m);
    if
    :: kind == BEGIN_OR_END && m == nodes - 1 -> next = next ^ CHANGING
    :: kind == VACATE_OR_FILL && k && !(noVacate && (next & CHANGING)) -> next = (next - k) | CHANGING
    :: kind == VACATE_OR_FILL && (next & CHANGING) && (next & VOTER_NODE(m)) && (!k || noVacate) ->
        next = next - k + IDENTITY(m) - CHANGING
    :: kind == ADD_OR_REMOVE && (next & CHANGING) && !(next & VOTER_NODE(m)) ->
        next = next + VOTER_NODE(m) + IDENTITY(m) - CHANGING
    :: kind == ADD_OR_REMOVE && (next & CHANGING) && (next & VOTER_NODE(m)) ->
        next = next - VOTER_NODE(m) - k - CHANGING
    :: else -> holds = false
    fi;
    if
    :: holds && IS_QUORUM(255, next) -> propose(next)
    :: else
    fi
}

/* A restart keeps the synced term and the first i entries, which include the synced ones. */
inline crash(i) {
    printf("node %d restarts with term %d and %d entries\n", n, ME.syncedTerm, i);
    crashesLeft--;
    ME.term = ME.syncedTerm; ME.hasVoteLeft = noRestartRule;
    ME.lastTerm = terms[ME.lastTerm].entryTerm[i]; ME.length = i; ME.syncedLength = i;
    ME.matched = 0; ME.leader = false; ME.candidate = false;
    if
    :: noCandidateSync /* The votes for a term that the candidate has forgotten are still in the network. */
    :: else -> endCampaign()
    fi
}

/* Z-1. This is also a restart of a member that has no data directory. */
inline loseDisk() {
    printf("node %d loses its disk\n", n);
    diskLossesLeft--;
    replaced = (noNewIdentity -> replaced : replaced | (1 << n));
    ME.term = 0; ME.syncedTerm = 0; ME.lastTerm = 0; ME.length = 0; ME.syncedLength = 0;
    ME.matched = 0; ME.leader = false; ME.hasVoteLeft = false;
    endCampaign()
}

/* The group has been bootstrapped: node 0 leads term 1, and all nodes have its committed first entry. */
inline bootstrap() {
    terms[1].length = 1; terms[1].commit = 1; terms[1].entryTerm[1] = 1;
    terms[1].config[1] = ((1 << firstVoters) - 1) + (((1 << firstSize) - 1) << 8) + firstChanging * CHANGING;
    terms[1].config[0] = firstLeaving << (nodes - 1); /* That entry may be the removal of the last node. */
    for (j : 0 .. nodes - 1) {
        members[j].term = 1; members[j].syncedTerm = 1;
        members[j].lastTerm = 1; members[j].length = 1; members[j].syncedLength = 1
    }
    members[0].leader = true
}

#define UP_TO_DATE (LOG_RANK(n) >= LOG_RANK(m) || noLogCheck)
#define LAST_VOTE (members[m].term - (noSingleVote || members[m].hasVoteLeft))
#define WOULD_VOTE(t) (UP_TO_DATE && LAST_VOTE < (t))

/* A voter whose removal is its last entry may campaign too, because it may have the only log that can win. */
#define IS_VOTER ((CONFIG | terms[ME.lastTerm].config[ME.length - 1]) & IDENTITY(n))
#define MAY_CAMPAIGN (ME.length > 0 && (IS_VOTER || noVotingCandidate))
#define FIRST_TERM ((ME.term > LAST_VOTE -> ME.term : LAST_VOTE) + 1)

/* An elected candidate wins at once, because waiting changes nothing unless one of these rules is removed. */
#define MAY_WAIT (noCandidateSync || noEarlyChoice)

/* Spin rejects a d_step that directly follows a loop, or ends with one. That is the reason for each `skip`. */
#define choose(variable, low, high) select (variable : low .. high); skip

/* The steps of node n on its own. If voters can change, the configuration entries also serve as the writes. */
proctype Node(byte n) {
    byte i;
    do
    :: d_step { ME.leader && ME.length < maxEntries && !changeable -> next = CONFIG; propose(next); skip }
    :: d_step { ME.syncedLength < ME.length || ME.matched > 0 || (ME.syncedTerm < ME.term) -> sync(); skip }
    :: d_step { LED.length > 0 && (ME.lastTerm == ME.term || noOwnLog) -> countAcknowledgements(); skip }
    :: atomic { crashesLeft > 0 -> choose(i, ME.syncedLength, ME.length); d_step { crash(i); i = 0 } }
    :: d_step { diskLossesLeft > 0 && !(replaced & (1 << n)) -> loseDisk() }
    od
}

/* Node n receives an Append of term t. It is left out if it changes neither the log nor the acknowledgements. */
#define COUNTS(i) ((i) > terms[t].commit && (terms[t].entryTerm[i] == t || noCommitTerm))
#define IS_NEW(i) (!HAS_ENTRY(t, i) || (COUNTS(i) && !(terms[t].acks[i] & IDENTITY(n))))
proctype Follower(byte n, t) {
    byte i;
    do
    :: atomic {
        (t >= ME.term || noTermCheck) && terms[t].length > 0 && !(ME.leader && t <= ME.term) &&
                IS_NEW(terms[t].length) ->
        i = terms[t].length;
        do
        :: i > 1 && IS_NEW(i - 1) -> i--
        :: break
        od;
        skip;
        d_step { receiveAppend(t, i); i = 0 }
    }
    od
}

/* The steps of node n that concern node m: it collects the vote of m, or changes whether m votes. */
proctype Pair(byte n, m) {
    byte a;
    bit takesOver;
    do
    :: atomic {
        if
        :: MAY_CAMPAIGN && FIRST_TERM <= maxTerm && UP_TO_DATE && (CONFIG & VOTER_NODE(m)) &&
                (m != n || MAJORITY(CONFIG) == 1 || ME.campaignTerm > ME.term) ->
            d_step { mayTakeOver(); takesOver = holds };
            if
            :: takesOver
            :: takesOver = false /* An ordinary campaign is always possible. */
            fi;
            choose(a, FIRST_TERM, maxTerm);
            d_step {
                if
                :: takesOver || (CONFIG & IDENTITY(m)) -> campaign(a)
                :: else
                fi;
                a = 0; takesOver = false
            }
        :: d_step {
            ME.candidate && m != n && WOULD_VOTE(ME.term) &&
                    ((ME.takeover | CONFIG) & IDENTITY(m) || noEarlyChoice) ->
            collectVote()
        }
        :: ME.candidate && m == n && MAY_WAIT
        fi;
        if
        :: ME.candidate -> d_step { becomeLeaderIfElected(); skip }
        :: !ME.candidate || MAY_WAIT
        fi
    }
    :: atomic {
        ME.leader && ME.length < maxEntries && m + changeable >= nodes ->
        choose(a, BEGIN_OR_END, ADD_OR_REMOVE);
        d_step { reconfigure(a); a = 0 }
    }
    od
}

init {
    byte n, m;

    d_step {
        c_code {
            nodes = SETTING("NODES"); firstSize = SETTING("SIZE"); firstVoters = SETTING("VOTERS");
            firstChanging = SETTING("CHANGING"); maxTerm = SETTING("TERMS"); maxEntries = SETTING("ENTRIES");
            changeable = SETTING("CHANGEABLE"); firstLeaving = SETTING("LEAVING");
            now.crashesLeft = SETTING("CRASHES"); now.diskLossesLeft = diskLosses = SETTING("DISK_LOSSES");
            /* Z-1: A member keeps its identity after it has lost its disk. */
            noNewIdentity = WITHOUT("new-identity");
            /* Z-3: A member votes again in its current term. */
            noSingleVote = WITHOUT("one-vote-per-term");
            /* Z-3: A member votes in the term that it has read from its disk. */
            noRestartRule = WITHOUT("no-vote-after-restart");
            /* Z-3: A member votes for a candidate with an older log. */
            noLogCheck = WITHOUT("vote-checks-log");
            /* Z-3: A member votes before its term is synced. */
            noTermSync = WITHOUT("voter-syncs-term");
            /* Z-3: A candidate requests votes before its term and log are synced. */
            noCandidateSync = WITHOUT("candidate-syncs");
            /* Z-3: A member campaigns that is no voter and is not being removed. */
            noVotingCandidate = WITHOUT("candidate-is-voter");
            /* Z-3: A voter that is being removed wins with a majority, and undoes a takeover. */
            noAllForLearner = WITHOUT("learner-needs-all");
            /* Z-4: A member accepts entries from the leader of an earlier term. */
            noTermCheck = WITHOUT("append-checks-term");
            /* Z-5: A member acknowledges unsynced entries. */
            noSyncBeforeAck = WITHOUT("sync-before-ack");
            /* Z-5: A member acknowledges entries before its term is synced. */
            noTermBeforeAck = WITHOUT("term-before-ack");
            /* Z-6: A majority commits an entry of an earlier term. */
            noCommitTerm = WITHOUT("commit-current-term");
            /* Z-6: A follower applies the entry that it has at an acknowledged index, whichever leader it is from. */
            noOwnLog = WITHOUT("counter-has-entry");
            /* Z-6: A member keeps the acknowledgements of earlier terms. */
            noAckTerm = WITHOUT("acks-of-one-term");
            /* Z-6: A member counts itself before its sync. */
            noOwnSync = WITHOUT("counter-has-synced");
            /* Z-7: A leader appends a configuration before the previous one is committed. */
            noChangeCommitted = WITHOUT("one-change-at-a-time");
            /* Z-7: A leader appends a configuration before it has committed an entry of its term. */
            noOwnEntry = WITHOUT("commit-before-change");
            /* Z-8: A leader replaces an identity in one step. */
            noVacate = WITHOUT("vacate-before-fill");
            /* Z-10: A takeover replaces a majority of the voters. */
            noMinority = WITHOUT("takeover-of-minority");
            /* Z-10: A takeover starts from a configuration that is changing. */
            noStable = WITHOUT("takeover-not-changing");
            /* Z-10: A takeover starts from an uncommitted configuration. */
            noKnownCommitted = WITHOUT("takeover-of-committed");
            /* Z-10: A takeover needs only a majority of the new configuration. */
            noAllSurvivors = WITHOUT("takeover-all-vote");
            /* Z-10: A candidate chooses the voters to replace after it has requested the votes. */
            noEarlyChoice = WITHOUT("takeover-chosen-first");
        };
        assert(nodes <= NODE_LIMIT && maxTerm <= TERM_LIMIT && maxEntries <= ENTRY_LIMIT);
        bootstrap();
        skip
    }

    atomic {
        for (n : 0 .. nodes - 1) {
            run Node(n);
            for (m : 1 .. maxTerm) { run Follower(n, m) }
            for (m : 0 .. nodes - 1) { run Pair(n, m) }
        }
    }
}
