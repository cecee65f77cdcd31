package io.stillpoint.api.coordination;

import java.util.Objects;

/**
 * The revision of a {@link VersionedKeyValueStore} row from which a publication was derived.
 *
 * @param revision 0 if the row must be absent
 */
public record PinnedRevision(String collection, String key, long revision) {
  public PinnedRevision {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(key, "key");
  }
}
