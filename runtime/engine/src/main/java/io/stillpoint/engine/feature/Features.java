package io.stillpoint.engine.feature;

import java.util.List;

/**
 * All features of a server. This service exists only while every one of them runs, and the engine
 * serves no request without it. Otherwise a client could delete a table that a backup is reading.
 */
@FunctionalInterface
public interface Features {
  /** Returns the features, which are always the same. */
  List<Feature> all();
}
