/*
 * A model of the commit protocol: lock, decide, apply, publish and fence. CommitModelIT checks it with Spin.
 *
 * Server 1 writes items 0 and 1, and server 2 writes item 1. Each sends one batch, so a server's number also serves
 * as its batch ID and as the value that it writes. A third server alters the table, or retires the commit row of
 * server 1, or reads an item.
 *
 * Each atomic block is one Cassandra request. Every request, including a QUORUM read, is assumed to be
 * linearizable: replicas are not modeled.
 *
 * Spin explores every interleaving, so a server can pause for any time between requests. A crash is a
 * pause that never ends: no statement waits for another server, and every assertion holds without its help.
 *
 * Defining one of NO_FENCE, NO_DRAIN, STALE_DEFINITION, NO_RAISE_AFTER_TIMEOUT, PEER_UNLISTS, BLIND_RETIRE and
 * NO_TIMESTAMPS removes a safeguard. Spin must then find a violation.
 */

#define NONE 0
#define ITEMS 2
#define RETIRED 255
#define FIRST_ITEM(server) (server - 1)

/* Item rows, and the index entry that each item owns. */
byte value[ITEMS];
byte intent[ITEMS];
byte intentTime[ITEMS];
byte indexValue[ITEMS];
byte indexTime[ITEMS];

/* Commit rows. Epoch 0 means that the server has not registered. */
byte epoch[3];
bool listed[3];
byte version[3];

/* The table's definition. */
byte revision;
bool pending;

/* The contents of each batch, and the progress of its decide request. */
byte batchEpoch[3];
byte batchRevision[3];
byte expected[3];
bool decideInFlight[3];
bool decided[3];

/* History variables, which only assertions read. */
byte committed[ITEMS];
bool reportedNotApplied[3];

#define LOGICAL(item) (listed[intent[item]] -> intent[item] : value[item])

/* Spin prints a failed assertion, which thereby names the violated property. */
bool atomicity, freshRead, indexMatchesItem, noLostUpdate, noCommitAfterFence, noChangeAfterFence, notAppliedIsFinal;
#define check(property, condition) assert(property || (condition))

inline checkItem(k) {
  check(atomicity, LOGICAL(k) == committed[k]);
  check(indexMatchesItem, intent[k] != NONE || indexValue[k] == value[k])
}

inline raiseEpoch(server, from) {
  atomic { epoch[server] = (epoch[server] == from && from != RETIRED -> from + 1 : epoch[server]) }
}

inline release(item, batch) {
  atomic {
    intent[item] = (intent[item] == batch -> NONE : intent[item]);
    checkItem(item)
  }
}

/* Reads a committed batch's intent, applies its derived change, and publishes its value. */
inline complete(item, batch) {
  time = (intent[item] == batch -> intentTime[item] : 0);
  if
  :: time == 0
  :: else ->
    atomic {
#ifdef NO_TIMESTAMPS
      indexTime[item] = 0;
#endif
      if
      :: time > indexTime[item] -> indexValue[item] = batch; indexTime[item] = time
      :: else
      fi;
      time = 0;
      checkItem(item)
    }
    atomic {
      if
      :: intent[item] == batch ->
        check(noChangeAfterFence, batchRevision[batch] == revision);
        value[item] = batch;
        intent[item] = NONE
      :: else
      fi;
      checkItem(item)
    }
  fi
}

inline finish(batch) {
  complete(0, batch);
  complete(1, batch)
}

inline unlist(batch) {
  atomic { listed[batch] = false; version[batch]++; checkItem(0); checkItem(1) }
}

/* Locks an item, resolving the intents of other batches first. */
inline lock(item) {
  do
  :: atomic { intent[item] == NONE -> intent[item] = self; intentTime[item]++; owner = NONE }; break
  :: atomic { intent[item] != NONE -> owner = intent[item] }
    if
    :: listed[owner] -> complete(item, owner)
    :: !listed[owner] && epoch[owner] > batchEpoch[owner] -> release(item, owner)
    :: else -> raiseEpoch(owner, batchEpoch[owner])
    fi
  od
}

inline fenceServer(server) {
#ifndef NO_FENCE
  seen = epoch[server];
  if
  :: seen != 0 -> raiseEpoch(server, seen); seen = 0
  :: else
  fi;
#endif
#ifndef NO_DRAIN
  if
  :: listed[server] -> finish(server);
#ifdef PEER_UNLISTS
    unlist(server)
#endif
  :: else
  fi
#endif
}

inline fence() {
  fenceServer(1);
  fenceServer(2);
  atomic { revision = 1; pending = false }
}

/* Delivers a decide request, possibly long after its sender has timed out. This is the commit point. */
proctype Network(byte batch) {
end:
  atomic {
    decideInFlight[batch] -> decideInFlight[batch] = false;
    if
    :: epoch[batch] == batchEpoch[batch] ->
      check(noCommitAfterFence, batchRevision[batch] == revision);
      check(notAppliedIsFinal, !reportedNotApplied[batch]);
      check(noLostUpdate, committed[1] == expected[batch]);
      listed[batch] = true;
      version[batch]++;
      decided[batch] = true;
      committed[FIRST_ITEM(batch)] = batch;
      committed[1] = batch;
      checkItem(0);
      checkItem(1)
    :: else
    fi
  }
}

proctype Writer(byte self) {
  byte owner, time, seen;

  /* Register, read the epoch, and only then read the definition. */
  epoch[self] = 1;
  do
  :: batchEpoch[self] = epoch[self];
    if
    :: batchEpoch[self] == RETIRED -> goto done
    :: pending && self == 1 -> goto done /* One helper is enough, and keeps the state space small. */
    :: pending && self == 2 -> fence()
    :: atomic { !pending && batchEpoch[self] != RETIRED -> batchRevision[self] = revision }; break
    fi
  od;
#ifdef STALE_DEFINITION
  batchEpoch[self] = (epoch[self] == RETIRED -> batchEpoch[self] : epoch[self]);
#endif

  if
  :: FIRST_ITEM(self) == 0 -> lock(0)
  :: else
  fi;
  lock(1);
  if
  :: atomic { intent[1] == self -> expected[self] = value[1] }
  :: intent[1] != self -> goto abort
  fi;

  decideInFlight[self] = true;
  if
  :: decided[self]
  :: !decideInFlight[self] && !decided[self] -> goto abort
  :: true -> /* The request or its reply is late. */
#ifndef NO_RAISE_AFTER_TIMEOUT
    raiseEpoch(self, batchEpoch[self]);
#endif
    if
    :: listed[self]
    :: epoch[self] == RETIRED -> goto done /* The outcome is unknown. */
    :: else -> goto abort
    fi
  fi;
  finish(self);
  unlist(self);
  goto done;

abort:
  atomic {
    reportedNotApplied[self] = true;
    check(notAppliedIsFinal, !decided[self])
  }
  release(0, self);
  release(1, self);
done:
  skip
}

/* Deletes the commit row of a server that seems to have stopped. */
inline retire(server) {
  atomic { epoch[server] != 0 -> seen = version[server]; owner = (listed[server] -> server : NONE) }
  if
  :: owner != NONE -> finish(server)
  :: else
  fi;
  atomic {
#ifdef BLIND_RETIRE
    seen = version[server];
#endif
    if
    :: version[server] == seen -> epoch[server] = RETIRED; listed[server] = false; checkItem(0); checkItem(1)
    :: else
    fi
  }
}

/* A reader does not wait for an undecided batch, but must see every batch that committed before it started. */
inline read() {
  atomic { seen = committed[0]; owner = intent[0] }
  if
  :: listed[owner] -> finish(owner)
  :: owner != NONE && !listed[owner] && epoch[owner] > batchEpoch[owner] -> release(0, owner)
  :: else
  fi;
  check(freshRead, seen <= value[0] && value[0] <= committed[0])
}

proctype Peer() {
  byte owner, time, seen;
  if
  :: pending = true; fence()
  :: retire(1)
  :: read()
  fi
}

init {
  atomic { run Writer(1); run Writer(2); run Network(1); run Network(2); run Peer() }
}
