package io.stillpoint.api.storage;

import java.util.List;

/**
 * Keys that nobody else's commit changes until {@link #commit} or {@link #close}, so that a batch
 * planned from {@link #entries} does not lose another race. Used by one thread, which closes it.
 */
public interface KeyLock extends AutoCloseable {
  /** What is there: an element for each key, in their order; null where there is no entry. */
  List<Entry> entries();

  /**
   * Applies a batch, which may have other keys too, and lets go of the keys whatever comes of it.
   * Once. Blocks until a little after the deadline of {@link StorageEngine#lock} at the latest.
   *
   * @throws io.stillpoint.api.error.StorageException as the stage of {@link StorageEngine#commit}
   */
  CommitOutcome commit(Batch batch);

  /** Lets go of the keys, if they are held still; nothing is written then. */
  @Override
  void close();
}
