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
 *
 * With DIRECT, server 2 makes two direct writes, numbered 2 and 3, instead of its batch. A direct write can be partly
 * replicated for any time; see "proposed". To limit the states, there is only item 1 and no index, and server 1 gets
 * its replies. The safeguards are removed by NO_ANNOUNCE, NO_REVOKE, RETIRE_WITHOUT_REVOKE, PLAIN_REVOKE, IGNORE_LOCK,
 * NO_REVOKE_AFTER_TIMEOUT, UNLIST_IN_DOUBT, NO_RECEIPT and REUSED_RECEIPT.
 */

#define NONE 0
#define ITEMS 2
#define RETIRED 255
#ifdef DIRECT
#define FIRST_ITEM(server) 1
#else
#define FIRST_ITEM(server) (server - 1)
#endif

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

/* Direct writes: which ones the commit row of server 2 lists, and the static cells of the partition of item 1. */
bool announced[4];
bool revoked[4];
byte receipt[2];

/* The contents of each direct write, and the progress of its request. */
byte writeRevision[4];
byte receiptKey[4];
bool writeInFlight[4];
bool answered[4];

/*
 * A direct write that only some replicas have. It takes effect when it reaches a quorum, through its own coordinator
 * or a read repair. Otherwise the partition's next lightweight transaction completes it or discards it for good.
 */
byte proposed;

/* History variables, which only assertions read. */
byte committed[ITEMS];
bool reportedNotApplied[4];
bool applied[4];

#define LOGICAL(item) (listed[intent[item]] -> intent[item] : value[item])

/* Spin prints a failed assertion, which thereby names the violated property. */
bool atomicity, freshRead, indexMatchesItem, noLostUpdate, noCommitAfterFence, noChangeAfterFence, notAppliedIsFinal;
bool appliedIsVisible;
#define check(property, condition) assert(property || (condition))

inline checkItem(k) {
  check(atomicity, LOGICAL(k) == committed[k]);
#ifndef DIRECT
  check(indexMatchesItem, intent[k] != NONE || indexValue[k] == value[k])
#endif
}

inline takeEffect() {
  check(noChangeAfterFence, writeRevision[proposed] == revision);
  check(notAppliedIsFinal, !reportedNotApplied[proposed]);
  value[1] = proposed;
  receipt[receiptKey[proposed]] = proposed;
  committed[1] = proposed;
  applied[proposed] = true;
  proposed = NONE;
  checkItem(1)
}

/* Begins a lightweight transaction on the partition of an item. */
inline beginPaxos(item) {
  if
  :: item == 1 && proposed != NONE -> takeEffect()
  :: item == 1 && proposed != NONE -> proposed = NONE
  :: else
  fi
}

inline revoke(write) {
  atomic {
#ifndef PLAIN_REVOKE
    beginPaxos(1);
#endif
    revoked[write] = true
  }
}

/* Revokes the direct writes that one read of the commit row has found. */
inline revokeListed(first, second) {
  if
  :: first -> revoke(2); first = false
  :: else
  fi;
  if
  :: second -> revoke(3); second = false
  :: else
  fi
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
#ifndef DIRECT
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
#endif
    atomic {
      time = 0;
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
#ifndef DIRECT
  complete(0, batch);
#endif
  complete(1, batch)
}

inline unlist(batch) {
  atomic { listed[batch] = false; version[batch]++; checkItem(0); checkItem(1) }
}

/* Locks an item, resolving the intents of other batches first. */
inline lock(item) {
  do
  :: atomic { intent[item] == NONE -> beginPaxos(item); intent[item] = self; intentTime[item]++; owner = NONE }; break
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
#if defined(DIRECT) && !defined(NO_REVOKE)
  atomic { saw2 = announced[2]; saw3 = announced[3] }
  revokeListed(saw2, saw3);
#endif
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
  bool saw2, saw3;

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
#ifndef DIRECT
  :: true -> /* The request or its reply is late. */
#ifndef NO_RAISE_AFTER_TIMEOUT
    raiseEpoch(self, batchEpoch[self]);
#endif
    if
    :: listed[self]
    :: epoch[self] == RETIRED -> goto done /* The outcome is unknown. */
    :: else -> goto abort
    fi
#endif
  fi;
  finish(self);
  unlist(self);
  goto done;

abort:
  atomic {
    reportedNotApplied[self] = true;
    check(notAppliedIsFinal, !decided[self])
  }
#ifndef DIRECT
  release(0, self);
#endif
  release(1, self);
done:
  skip
}

/* Delivers a direct write, possibly long after its sender has timed out. Only a complete request gets a reply. */
proctype DirectNetwork(byte write) {
end:
  atomic {
    writeInFlight[write] -> writeInFlight[write] = false;
    beginPaxos(1);
    if
#ifdef IGNORE_LOCK
    :: !revoked[write] -> proposed = write
#else
    :: !revoked[write] && intent[1] == NONE -> proposed = write
#endif
    :: else -> answered[write] = true
    fi
  }
endProposed:
  atomic { proposed == write -> takeEffect(); answered[write] = true }
}

inline unlistWrite(write) {
  atomic { announced[write] = false; version[2]++ }
}

inline report(write, wasApplied) {
  atomic {
    reportedNotApplied[write] = !(wasApplied);
    check(notAppliedIsFinal, !reportedNotApplied[write] || !applied[write]);
    check(appliedIsVisible, reportedNotApplied[write] || applied[write])
  }
}

/* Announces a blind write, sends it and finds out its outcome. One that is refused would go on to take locks. */
inline writeDirectly(write) {
  seen = epoch[2];
  atomic {
    if
    :: seen == RETIRED || pending -> goto done
    :: else -> writeRevision[write] = revision; receiptKey[write] = key
    fi
  }
  atomic {
    if
    :: epoch[2] == seen ->
#ifndef NO_ANNOUNCE
      announced[write] = true;
#endif
      version[2]++;
      seen = 0
    :: else -> goto done
    fi
  }
  writeInFlight[write] = true;
  if
  :: answered[write] -> report(write, applied[write]); unlistWrite(write)
  :: true -> /* The request or its reply is late. */
#ifndef NO_REVOKE_AFTER_TIMEOUT
    revoke(write);
#endif
#ifdef NO_RECEIPT
    report(write, value[1] == write);
#else
    report(write, receipt[key] == write);
#endif
    unlistWrite(write)
  :: true -> /* The revocation fails too, so the outcome is unknown. */
#ifdef UNLIST_IN_DOUBT
    unlistWrite(write);
#endif
#ifndef REUSED_RECEIPT
    key = 1
#endif
  fi
}

proctype DirectWriter() {
  byte seen, key;
  epoch[2] = 1;
  writeDirectly(2);
  writeDirectly(3);
done:
  skip
}

/* Server 2's own recovery, which can take its first write for abandoned at any time. */
proctype DirectRecovery() {
end:
  announced[2] -> revoke(2);
  unlistWrite(2)
}

/* Deletes the commit row of a server that seems to have stopped. */
inline retire(server) {
  atomic {
    epoch[server] != 0 -> seen = version[server];
    owner = (listed[server] -> server : NONE);
#ifndef RETIRE_WITHOUT_REVOKE
    saw2 = announced[2];
    saw3 = announced[3]
#endif
  }
  revokeListed(saw2, saw3);
  if
  :: owner != NONE -> finish(server)
  :: else
  fi;
  atomic {
#ifdef BLIND_RETIRE
    seen = version[server];
#endif
    if
    :: version[server] == seen ->
      epoch[server] = RETIRED;
      listed[server] = false;
      announced[2] = false;
      announced[3] = false;
      checkItem(0);
      checkItem(1)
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
  bool saw2, saw3;
  if
#ifdef DIRECT
  :: retire(2); seen = 0
  :: skip
  fi;
  pending = true;
  fence()
#else
  :: pending = true; fence()
  :: retire(1)
  :: read()
  fi
#endif
}

init {
  atomic {
    run Writer(1);
    run Network(1);
    run Peer();
#ifdef DIRECT
    run DirectWriter();
    run DirectNetwork(2);
    run DirectNetwork(3);
    run DirectRecovery()
#else
    run Writer(2);
    run Network(2)
#endif
  }
}
