package io.stillpoint.api.storage;

import java.util.Set;

/**
 * The numbers of a table's spaces. Each space is an independent ordered map of entries. The numbers
 * are stored and must not change.
 */
public final class Spaces {
  /** Items, by primary key. */
  public static final int ITEMS = 0;

  /** Reserved and empty. Expiry times are stored in an index space. */
  public static final int TTL = 1;

  /** Keys written during a swap that have yet to be replicated. */
  public static final int DIRTY = 2;

  /**
   * Change records that await sequencing. Each key is put only once, so a backend may store an
   * entry according to the server that wrote it.
   */
  public static final int PENDING = 3;

  /** Client request tokens of TransactWriteItems. */
  public static final int TOKENS = 4;

  /** Counters by which background jobs detect that the database has lost commits. */
  public static final int WATERMARKS = 5;

  /** The change log, which streams and point-in-time recovery read. */
  public static final int STREAM = 6;

  /** The first index space. Each further index takes the next number. */
  public static final int FIRST_INDEX = 16;

  /** The spaces that every table has. */
  public static final Set<Integer> FIXED =
      Set.of(ITEMS, TTL, DIRTY, PENDING, TOKENS, WATERMARKS, STREAM);

  private Spaces() {}

  public static boolean isIndex(int space) {
    return space >= FIRST_INDEX;
  }

  /**
   * Returns whether a space's entries change together with an {@linkplain Change#owner owner}. A
   * backend may reject expectations and requests for old entries in such a space, and may make an
   * entry of a committed batch visible shortly before or after the batch's other derived entries.
   * It makes queue entries visible first, then other derived entries, then the owners.
   */
  public static boolean isDerived(int space) {
    return isIndex(space) || space == TTL || isQueue(space);
  }

  /**
   * Returns whether a derived space is a queue. A consumer's delete may expect a write ID, and then
   * removes only that version. A backend may deliver at least once: two such deletes can both
   * succeed, and a deleted entry can reappear.
   */
  public static boolean isQueue(int space) {
    return space == DIRTY || space == PENDING;
  }
}
