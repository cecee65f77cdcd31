package io.stillpoint.engine.feature;

import java.util.List;

/** Takes part in the resets of the {@link DevelopmentInstance}, one at a time. May block. */
public interface ResetListener {
  /** Runs when the old tables and streams are gone, before the seed is loaded. */
  void afterClearing();

  /** Runs when the seed is complete, and returns sentences for the developer. */
  List<String> afterSeeding();
}
