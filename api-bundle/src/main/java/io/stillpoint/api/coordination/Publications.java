package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Sets of parts that appear whole or not at all (COORD-2), on sources that are current when they
 * appear. Publishing is one short transaction: whatever is slow (files, network, compression) is
 * done before, and the parts say what came of it (COORD-8).
 */
@ProviderType
public interface Publications {
  /** The most sources, and the most parts, of a publication. */
  int MAX_PARTS = 1_000;

  /** The most bytes of a publication's parts together. */
  long MAX_BYTES = 1 << 20;

  /**
   * Publishes, or says why not. The name is looked at first, then the token, then the sources; the
   * sources cannot change between the look and the commit. An unknown outcome is settled by a
   * repetition with the same name and digest.
   *
   * @throws io.stillpoint.api.error.LimitExceededException past {@link #MAX_PARTS} or {@link
   *     #MAX_BYTES}; nothing was looked at
   */
  PublishResult publish(NewPublication publication, Deadline deadline);

  /** A publication of a name. */
  Optional<Publication> find(String name, Deadline deadline);

  /** The parts of a publication, all of one instant; empty if there is no such publication. */
  List<Bytes> parts(String id, Deadline deadline);

  /** The sources that a publication was made from, by collection, then key. */
  List<PinnedRevision> sources(String id, Deadline deadline);

  /**
   * Forgets a publication with its sources and parts, in one short transaction; who reads its parts
   * gets all or none. Its name is free again, so who repeats its publishing publishes it anew. May
   * be repeated.
   *
   * @return false if there is none of the id
   */
  boolean delete(String id, Deadline deadline);

  /** How {@link #publish} ended. */
  sealed interface PublishResult {
    /** This call published it. */
    record Created(Publication publication) implements PublishResult {}

    /** It was published before: the same name and digest. */
    record Existing(Publication publication) implements PublishResult {}

    /** The name is that of another content; nothing was changed. */
    record Conflict(Publication publication) implements PublishResult {}

    /**
     * A source has another revision; nothing was changed.
     *
     * @param current 0 if the row is gone
     */
    record Stale(PinnedRevision source, long current) implements PublishResult {}

    /** The token is no longer the owner's; nothing was changed. */
    record Fenced() implements PublishResult {}
  }
}
