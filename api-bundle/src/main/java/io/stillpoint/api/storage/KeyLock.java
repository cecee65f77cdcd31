package io.stillpoint.api.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a set of keys, obtained from {@link StorageEngine#lock}. Not thread-safe;
 * the caller must close it.
 */
public interface KeyLock extends AutoCloseable {
  /** Returns the current entry for each locked key in request order, with null for absent ones. */
  List<@Nullable Entry> entries();

  /**
   * Commits a batch, which may include other keys, and releases the lock whatever the outcome. May
   * be called once. Blocks at most until shortly after the lock's deadline.
   *
   * @throws io.stillpoint.api.error.StorageException where {@link StorageEngine#commit} would fail
   *     its stage
   */
  CommitOutcome commit(Batch batch);

  /** Releases the lock without writing, if it is still held. */
  @Override
  void close();
}
