package io.stillpoint.format.table;

import java.util.Objects;

/**
 * What one instance's definition of a table says of a swap: the move of the table to another
 * instance while it serves (docs/operating/swap.md). Both instances have the table under one id,
 * and each says which part it has in the swap.
 *
 * @param id the swap's
 * @param generation the last change of sides that this one knows of; a later one has a greater
 *     number. A copy says for which one it is whole, and is served after no other; 0 if it never
 *     was
 * @param peer the other instance
 */
public record TableSwap(String id, Role role, long generation, String peer) {
  /** An instance's part. */
  public enum Role {
    /** Has the table; every write adds the keys that it changed to the space of dirty keys. */
    SERVES,
    /** Has the table, is read, and takes no writes: the last dirty keys are carried over. */
    PAUSED,
    /** Had the table: the peer has it. */
    MOVED,
    /** Is being filled from the peer, and serves nobody. */
    COPY
  }

  public TableSwap {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(role, "role");
    Objects.requireNonNull(peer, "peer");
  }

  /** Whether this side is the one that is read. */
  public boolean serves() {
    return role == Role.SERVES || role == Role.PAUSED;
  }

  public TableSwap with(Role newRole) {
    return new TableSwap(id, newRole, generation, peer);
  }

  public TableSwap with(Role newRole, long newGeneration) {
    return new TableSwap(id, newRole, newGeneration, peer);
  }
}
