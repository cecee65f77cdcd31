package io.stillpoint.mongodb.database;

import com.mongodb.connection.ServerDescription;
import com.mongodb.event.ServerDescriptionChangedEvent;
import com.mongodb.event.ServerListener;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the replica set that a host last named. The driver discards a host of another replica
 * set, and keeps describing it as one that has not responded. Thread-safe.
 */
final class ReplicaSetNames implements ServerListener {
  private volatile @Nullable ServerDescription last;

  @Override
  public void serverDescriptionChanged(ServerDescriptionChangedEvent event) {
    if (event.getNewDescription().getSetName() != null) {
      last = event.getNewDescription();
    }
  }

  /** Describes a host outside the required replica set, whose name is null if any will do. */
  Optional<String> mismatch(String required) {
    return Optional.ofNullable(last)
        .filter(host -> required != null && !required.equals(host.getSetName()))
        .map(host ->
            "%s belongs to the replica set '%s', not '%s'"
                .formatted(host.getAddress(), host.getSetName(), required));
  }
}
