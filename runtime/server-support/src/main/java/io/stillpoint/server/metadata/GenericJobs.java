package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Implements the job queue (COORD-5). Each queue has a sequence of unfinished jobs and one of
 * completed jobs. An entry under a job's ID holds the key at which the job is now.
 *
 * <p>The storage contract offers no clock. A lease or delay has therefore ended once the claiming
 * server has seen it unchanged for its whole length. That can be late, but never early, and only
 * the tokens are needed for safety.
 */
final class GenericJobs implements JobQueue {
  /** How many jobs a claim reads at first, and then at a time. Long-running jobs come first. */
  private static final int FIRST_PAGE = 16;

  private static final int LATER_PAGES = 1_000;

  /** Keeps a purge within any backend's batch limits. */
  private static final int MAX_PURGED = 100;

  private final MetadataTable table;
  private final Membership membership;
  private final Map<String, Queue> queues = new ConcurrentHashMap<>();

  /**
   * What this server keeps for a queue.
   *
   * @param lock keeps its threads from competing for one entry; not needed for correctness
   */
  private record Queue(Lock lock, Sightings holds) {}

  /** A job and its key. */
  private record Located(Key key, StoredJob stored) {}

  GenericJobs(MetadataTable table, Membership membership) {
    this.table = table;
    this.membership = membership;
  }

  @Override
  public boolean add(String id, String queue, Bytes payload, Duration delay, Deadline deadline) {
    Job job = new Job(id, queue, payload, Job.State.READY, 0, "", Bytes.EMPTY, false, Bytes.EMPTY);
    return changeQueue(
        queue,
        deadline,
        transaction -> {
          if (transaction.get(byId(id)).isPresent()) {
            return false;
          }
          noteHold(insert(transaction, job, delay));
          return true;
        });
  }

  /** Adds a job in any state. One that was CLAIMED becomes READY. */
  static StoredJob insert(Transaction transaction, Job job, Duration delay) {
    StoredJob.Hold hold = StoredJob.Hold.of(delay);
    Key key =
        unfinishedJobs(job.queue())
            .append(
                transaction,
                position ->
                    new StoredJob(job, position, Optional.empty(), hold).released(delay).encode());
    transaction.put(byId(job.id()), key.encode());
    StoredJob stored = StoredJob.decode(transaction.require(key));
    if (job.state() == Job.State.DONE) {
      finish(transaction, new Located(key, stored), job.result());
    }
    return stored;
  }

  @Override
  public Optional<Job> find(String id, Deadline deadline) {
    return table
        .transact(deadline, transaction -> locate(transaction, id))
        .map(found -> found.stored().job());
  }

  @Override
  public List<Job> unfinished(String queue, int limit, Deadline deadline) {
    return table
        .transact(deadline, transaction -> unfinishedJobs(queue).oldest(transaction, limit))
        .stream()
        .map(stored -> StoredJob.decode(stored.value()).job())
        .toList();
  }

  @Override
  public Optional<Claim> claim(String queue, String owner, Duration lease, Deadline deadline) {
    return changeQueue(
        queue,
        deadline,
        transaction ->
            findClaimable(transaction, queue)
                .map(found -> grant(transaction, found, owner, lease)));
  }

  private Optional<Located> findClaimable(Transaction transaction, String queue) {
    Sequence jobs = unfinishedJobs(queue);
    Set<String> held = new HashSet<>();
    List<Stored> page = jobs.oldest(transaction, FIRST_PAGE);
    for (int limit = FIRST_PAGE; ; limit = LATER_PAGES) {
      for (Stored each : page) {
        StoredJob stored = StoredJob.decode(each.value());
        if (isClaimable(stored, transaction.header().epoch())) {
          transaction.expect(each);
          return Optional.of(new Located(each.key(), stored));
        }
        held.add(stored.job().id());
      }
      if (page.size() < limit) {
        queue(queue).holds().retainOnly(held);
        return Optional.empty();
      }
      page = jobs.after(transaction, page.get(limit - 1).key(), LATER_PAGES);
    }
  }

  private boolean isClaimable(StoredJob stored, long epoch) {
    boolean fenced = stored.job().state() == Job.State.CLAIMED && !stored.isClaimedIn(epoch);
    return fenced || noteHold(stored).hasPassed();
  }

  /** Returns when a job's lease or delay ends, counted from this server's first sight of it. */
  private Deadline noteHold(StoredJob stored) {
    StoredJob.Hold hold = stored.hold();
    return queue(stored.job().queue()).holds().note(hold.length(), stored.job().id(), hold.id());
  }

  private Claim grant(Transaction transaction, Located found, String owner, Duration lease) {
    Job job = found.stored().job();
    FencingToken token =
        new FencingToken(
            FencingToken.Kind.JOB,
            job.id(),
            owner,
            transaction.header().epoch(),
            job.generation() + 1,
            UUID.randomUUID().toString());
    StoredJob claimed = found.stored().claimed(token, lease);
    update(transaction, found, claimed);
    return new Claim(claimed.job(), token);
  }

  @Override
  public ClaimStatus checkpoint(
      FencingToken token, Bytes progress, Duration lease, Deadline deadline) {
    return membership.change(
        deadline,
        transaction -> {
          Located held = locateHeld(transaction, token).orElse(null);
          if (held == null) {
            return ClaimStatus.FENCED;
          }
          update(transaction, held, held.stored().checkpointed(progress, lease));
          return held.stored().job().cancelled() ? ClaimStatus.CANCELLED : ClaimStatus.HELD;
        });
  }

  @Override
  public boolean release(FencingToken token, Duration delay, Deadline deadline) {
    return membership.change(
        deadline,
        transaction -> {
          Optional<Located> held = locateHeld(transaction, token);
          held.ifPresent(job -> update(transaction, job, job.stored().released(delay)));
          return held.isPresent();
        });
  }

  @Override
  public boolean complete(FencingToken token, Bytes result, Deadline deadline) {
    return membership.change(
        deadline,
        transaction -> {
          Optional<Located> held = locateHeld(transaction, token);
          held.ifPresent(job -> finish(transaction, job, result));
          return locate(transaction, token.subject())
              .map(Located::stored)
              .filter(stored -> stored.job().state() == Job.State.DONE && stored.wasGranted(token))
              .isPresent();
        });
  }

  private static void finish(Transaction transaction, Located found, Bytes result) {
    Job job = found.stored().job();
    Bytes completed = found.stored().completed(result).encode();
    transaction.delete(found.key());
    Key key = doneJobs(job.queue()).append(transaction, position -> completed);
    transaction.put(byId(job.id()), key.encode());
  }

  @Override
  public boolean cancel(String id, Deadline deadline) {
    return membership.change(
        deadline,
        transaction -> {
          Optional<Located> unfinished =
              locate(transaction, id).filter(job -> job.stored().job().state() != Job.State.DONE);
          unfinished.ifPresent(job -> update(transaction, job, job.stored().cancelled()));
          return unfinished.isPresent();
        });
  }

  @Override
  public int purge(String queue, Duration age, int limit, Deadline deadline) {
    Instant latest = Instant.now().minus(age);
    return membership.change(
        deadline,
        transaction -> {
          int purged = 0;
          for (Stored each : doneJobs(queue).oldest(transaction, Math.min(limit, MAX_PURGED))) {
            StoredJob done = StoredJob.decode(each.value());
            if (!done.hold().began().isAfter(latest)) {
              transaction.expect(each);
              transaction.delete(each.key());
              transaction.delete(byId(done.job().id()));
              purged++;
            }
          }
          return purged;
        });
  }

  /** Returns whether a token is valid. The transaction then commits only if it still is. */
  static boolean isHeld(Transaction transaction, FencingToken token) {
    return locateHeld(transaction, token).isPresent();
  }

  private static Optional<Located> locateHeld(Transaction transaction, FencingToken token) {
    return locate(transaction, token.subject())
        .filter(found -> found.stored().wasGranted(token))
        .filter(found -> found.stored().isClaimedIn(transaction.header().epoch()));
  }

  private static Optional<Located> locate(Transaction transaction, String id) {
    // No key is reused, so a job that is found there needs no check of its ID's entry. A checkpoint
    // is then a batch of one entry, which is the cheapest kind.
    Optional<Key> current = transaction.peek(byId(id)).map(Key::decode);
    if (current.isPresent() && transaction.get(current.get()).isEmpty()) {
      // The job was completed or purged between the two reads.
      current = transaction.get(byId(id)).map(Key::decode);
    }
    return current.map(key -> new Located(key, StoredJob.decode(transaction.require(key))));
  }

  private void update(Transaction transaction, Located found, StoredJob next) {
    transaction.put(found.key(), next.encode());
    noteHold(next);
  }

  private <T> T changeQueue(String queue, Deadline deadline, Function<Transaction, T> work) {
    return MetadataTable.locked(
        queue(queue).lock(), deadline, () -> membership.change(deadline, work));
  }

  private Queue queue(String name) {
    return queues.computeIfAbsent(name, key -> new Queue(new ReentrantLock(true), new Sightings()));
  }

  private static Key byId(String id) {
    return new Key(Key.Kind.JOB_IDS, "", Bytes.utf8(id));
  }

  private static Sequence unfinishedJobs(String queue) {
    return new Sequence(Key.Kind.UNFINISHED_JOBS, queue);
  }

  private static Sequence doneJobs(String queue) {
    return new Sequence(Key.Kind.DONE_JOBS, queue);
  }
}
