package io.stillpoint.api.coordination;

import java.util.Objects;

/**
 * A row of {@link VersionedKeyValueStore} at the revision that something was made from.
 *
 * @param revision 0 for a row that is not there
 */
public record PinnedRevision(String collection, String key, long revision) {
  public PinnedRevision {
    Objects.requireNonNull(collection, "collection");
    Objects.requireNonNull(key, "key");
  }
}
