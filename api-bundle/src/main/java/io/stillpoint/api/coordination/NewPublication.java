package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What is to be published.
 *
 * @param name unique among the store's publications
 * @param digest of the content; the same name and digest is the same publication
 * @param sources rows that must be at these revisions when it is committed; a repetition is left
 *     out
 * @param parts the content, in order
 * @param token the token of who publishes, if only the present owner may
 */
public record NewPublication(
    String name,
    Bytes digest,
    List<PinnedRevision> sources,
    List<Bytes> parts,
    Optional<FencingToken> token) {
  public NewPublication {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(digest, "digest");
    sources = sources.stream().distinct().toList();
    parts = List.copyOf(parts);
    Objects.requireNonNull(token, "token");
  }

  /**
   * Checks what {@link Publications#publish} promises to refuse before any look.
   *
   * @throws LimitExceededException past {@link Publications#MAX_PARTS} or {@link
   *     Publications#MAX_BYTES}
   */
  public void requireWithinLimits() {
    long bytes = parts.stream().mapToLong(Bytes::length).sum();
    if (parts.size() > Publications.MAX_PARTS
        || sources.size() > Publications.MAX_PARTS
        || bytes > Publications.MAX_BYTES) {
      throw new LimitExceededException(
          "Publication '"
              + name
              + "' has "
              + parts.size()
              + " parts of "
              + bytes
              + " bytes from "
              + sources.size()
              + " sources; at most "
              + Publications.MAX_PARTS
              + " parts and sources and "
              + Publications.MAX_BYTES
              + " bytes are published at once: put the content into files and publish their names.");
    }
  }
}
