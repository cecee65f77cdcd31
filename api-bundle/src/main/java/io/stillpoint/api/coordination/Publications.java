package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Atomically publishes a multi-part record, such as a manifest, provided that the rows it was
 * derived from are unchanged (COORD-2). Publishing is one short transaction: callers finish slow
 * work such as writing files first, and publish only references to the results (COORD-8).
 */
@ConsumerType
public interface Publications {
  /** The maximum number of parts, and of sources, in a publication. */
  int MAX_PARTS = 1_000;

  /** The maximum total size of a publication's parts. */
  long MAX_BYTES = 1 << 20;

  /**
   * Checks the name, the token and the sources, in that order, and publishes atomically with those
   * checks. Safe to retry with the same name and digest.
   *
   * @throws io.stillpoint.api.error.LimitExceededException before any check, if {@link #MAX_PARTS}
   *     or {@link #MAX_BYTES} is exceeded
   */
  PublishResult publish(NewPublication publication, Deadline deadline);

  /** Returns the publication with the given name. */
  Optional<Publication> find(String name, Deadline deadline);

  /** Atomically reads a publication's parts in order. Returns an empty list for an unknown ID. */
  List<Bytes> parts(String id, Deadline deadline);

  /** Returns a publication's sources, ordered by collection and key. */
  List<PinnedRevision> sources(String id, Deadline deadline);

  /**
   * Atomically deletes a publication with its sources and parts. This frees the name, so a late
   * retry of {@link #publish} recreates it. This call is safe to retry.
   *
   * @return false if the ID is unknown
   */
  boolean delete(String id, Deadline deadline);

  /** The result of {@link #publish}. */
  sealed interface PublishResult {
    /** This call created the publication. */
    record Created(Publication publication) implements PublishResult {}

    /** A publication with the same name and digest already exists. */
    record Existing(Publication publication) implements PublishResult {}

    /** The name exists with a different digest. Nothing was changed. */
    record Conflict(Publication publication) implements PublishResult {}

    /**
     * A source is not at its pinned revision. Nothing was changed.
     *
     * @param current the source's revision, or 0 if the row is absent
     */
    record Stale(PinnedRevision source, long current) implements PublishResult {}

    /** The token is no longer valid. Nothing was changed. */
    record Fenced() implements PublishResult {}
  }
}
