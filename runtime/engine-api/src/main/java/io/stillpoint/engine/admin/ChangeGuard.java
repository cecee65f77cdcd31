package io.stillpoint.engine.admin;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.StorageEngine;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Tells the plugins bundle whether a change of configuration would cut the server off from its data
 * (OPS-5). Problems are sentences for the operator. Thread safe.
 */
@ProviderType
public interface ChangeGuard {
  /**
   * Reads again which instances hold tables, which the engine otherwise does every 10 seconds.
   * Blocks for at most that long, and does nothing if the metadata store is unavailable.
   */
  void refresh();

  /**
   * Stamps an instance's database now, so that no copy made so far can pass for it. Blocks for at
   * most 10 seconds, and does nothing if the database or the metadata store is unavailable.
   */
  void stamp(String instance);

  boolean isHome(String instance);

  /** Returns whether an instance holds tables, or a metadata store that has been used. */
  boolean holdsData(String instance);

  /**
   * Returns why the deployment cannot do without an instance, if so. Blocks for some seconds.
   *
   * @throws AdminException if the metadata store is unavailable
   */
  Optional<String> removalProblem(String instance);

  /** Returns why an instance cannot become the home instance now, or empty if it can. */
  Optional<String> homeProblem(String instance);

  /** Returns why the engine has rejected an instance's services or refused its database, if so. */
  Optional<String> rejection(String instance);

  /**
   * Returns why the engine would reject an instance with these services, or empty if it would admit
   * it. Blocks for at most 10 seconds.
   *
   * @param location the database, as the backend describes it; empty if it does not
   * @param store null if the backend has no coordination store of its own
   * @throws AdminException if the answer is unavailable now
   */
  Optional<String> verify(
      String instance, String location, StorageEngine storage, @Nullable CoordinationStore store);

  /** Returns why this server must not connect to an instance now, if so. Does not block. */
  Optional<String> openingProblem(String instance);
}
