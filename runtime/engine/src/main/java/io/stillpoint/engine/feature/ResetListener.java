package io.stillpoint.engine.feature;

import io.stillpoint.api.storage.TableId;
import java.util.List;
import java.util.Set;

/** Takes part in the resets of the {@link DevelopmentInstance}, one at a time. May block. */
public interface ResetListener {
  /** Runs when the reset is certain to begin, with the tables that it will delete. */
  void beforeClearing(Set<TableId> tables);

  /** Runs when the old tables and streams are gone, before the seed is loaded. */
  void afterClearing();

  /** Runs when the seed is complete, also at a start, and returns sentences for the developer. */
  List<String> afterSeeding();
}
