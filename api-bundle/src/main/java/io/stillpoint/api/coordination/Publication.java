package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;

/**
 * A committed publication.
 *
 * @param id a random ID that is never reused; use it for references from outside the database
 * @param name unique within the store
 * @param digest the content digest supplied by the publisher
 * @param epoch the recovery epoch in which it was published
 * @param parts the number of parts
 */
public record Publication(String id, String name, Bytes digest, long epoch, int parts) {
  public Publication {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(digest, "digest");
  }
}
