package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * A job as the generic store keeps it.
 *
 * @param position orders the jobs of a queue by the time at which they were added
 * @param grant the latest token; empty if the job has not been claimed in this store
 */
record StoredJob(Job job, long position, Optional<Grant> grant, Hold hold) {
  /** The parts of a fencing token that decide whether it is valid. */
  record Grant(long epoch, String id) {
    static Grant of(FencingToken token) {
      return new Grant(token.epoch(), token.id());
    }
  }

  /**
   * The delay of a READY job, or the lease of a CLAIMED one.
   *
   * @param id random, so that other servers can tell that a new hold has begun
   * @param began by the writer's clock. Only a purge uses it, as the time of the completion
   */
  record Hold(long id, Duration length, Instant began) {
    static Hold of(Duration length) {
      return new Hold(UUID.randomUUID().getMostSignificantBits(), length, Instant.now());
    }
  }

  /** Returns whether the job was last granted with a token, whatever has happened since. */
  boolean wasGranted(FencingToken token) {
    return token.kind() == FencingToken.Kind.JOB && grant.equals(Optional.of(Grant.of(token)));
  }

  boolean isClaimedIn(long epoch) {
    return job.state() == Job.State.CLAIMED && grant.filter(it -> it.epoch() == epoch).isPresent();
  }

  StoredJob claimed(FencingToken token, Duration lease) {
    Job next =
        new Job(
            job.id(),
            job.queue(),
            job.payload(),
            Job.State.CLAIMED,
            token.generation(),
            token.owner(),
            job.progress(),
            job.cancelled(),
            job.result());
    return new StoredJob(next, position, Optional.of(Grant.of(token)), Hold.of(lease));
  }

  StoredJob checkpointed(Bytes progress, Duration lease) {
    return with(job.state(), progress, job.cancelled(), job.result(), Hold.of(lease));
  }

  StoredJob released(Duration delay) {
    return with(Job.State.READY, job.progress(), job.cancelled(), job.result(), Hold.of(delay));
  }

  StoredJob completed(Bytes result) {
    return with(Job.State.DONE, job.progress(), job.cancelled(), result, Hold.of(Duration.ZERO));
  }

  StoredJob cancelled() {
    return with(job.state(), job.progress(), true, job.result(), hold);
  }

  private StoredJob with(
      Job.State state, Bytes progress, boolean cancelled, Bytes result, Hold next) {
    Job changed =
        new Job(
            job.id(),
            job.queue(),
            job.payload(),
            state,
            job.generation(),
            job.owner(),
            progress,
            cancelled,
            result);
    return new StoredJob(changed, position, grant, next);
  }

  Bytes encode() {
    Encoder out = new Encoder().text(job.id()).text(job.queue()).bytes(job.payload());
    out.text(job.state().name()).number(job.generation()).text(job.owner());
    out.bytes(job.progress()).flag(job.cancelled()).bytes(job.result());
    out.number(position).flag(grant.isPresent());
    grant.ifPresent(token -> out.number(token.epoch()).text(token.id()));
    out.number(hold.id()).number(hold.length().toMillis()).number(hold.began().toEpochMilli());
    return out.finish();
  }

  static StoredJob decode(Bytes stored) {
    Decoder in = new Decoder(stored);
    Job job =
        new Job(
            in.text(),
            in.text(),
            in.bytes(),
            in.constant(Job.State.class),
            in.number(),
            in.text(),
            in.bytes(),
            in.flag(),
            in.bytes());
    long position = in.number();
    Optional<Grant> grant =
        in.flag() ? Optional.of(new Grant(in.number(), in.text())) : Optional.empty();
    Hold hold =
        new Hold(in.number(), Duration.ofMillis(in.number()), Instant.ofEpochMilli(in.number()));
    return new StoredJob(job, position, grant, hold);
  }
}
