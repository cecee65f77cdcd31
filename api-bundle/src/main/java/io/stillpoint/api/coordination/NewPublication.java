package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A request to {@link Publications#publish}.
 *
 * @param name unique within the store
 * @param digest identifies the content; a request with the same name and digest is a retry
 * @param sources the rows that must be unchanged at commit; duplicates are removed
 * @param parts the content, in order
 * @param token if present, the request succeeds only while this token is valid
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
   * Checks the size limits. Backends call this before accessing the database.
   *
   * @throws LimitExceededException if {@link Publications#MAX_PARTS} or {@link
   *     Publications#MAX_BYTES} is exceeded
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
              + " bytes are allowed. Store the content in files and publish their names.");
    }
  }
}
