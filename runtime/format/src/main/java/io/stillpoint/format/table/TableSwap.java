package io.stillpoint.format.table;

import java.util.Objects;

/**
 * The swap state stored in a table's definition. During a swap, both instances hold the table under
 * the same ID, and each copy records its own role. See docs/internals/swap.md.
 *
 * @param id the swap ID
 * @param cutoverNumber in role MOVED, the cutover that retired this copy. In role COPY, the only
 *     cutover that may promote it, or 0 if it has never been complete
 * @param peer the name of the other instance
 * @param pauseDoublings in role PAUSED, how often the pause budget is doubled; otherwise 0
 */
public record TableSwap(String id, Role role, long cutoverNumber, String peer, int pauseDoublings) {
  /** The role of one copy. The constant names are stored. */
  public enum Role {
    /** Serves reads and writes. Each write also records dirty keys. */
    SERVES,
    /** Serves reads only, while the last dirty keys are replicated before cutover. */
    PAUSED,
    /** Has cut over to the peer and no longer serves requests. */
    MOVED,
    /** Receives data from the peer and serves no requests. */
    COPY
  }

  public TableSwap {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(role, "role");
    Objects.requireNonNull(peer, "peer");
  }

  public TableSwap(String id, Role role, long cutoverNumber, String peer) {
    this(id, role, cutoverNumber, peer, 0);
  }

  /** Returns the state during a write pause whose budget is doubled the given number of times. */
  public TableSwap paused(int doublings) {
    return new TableSwap(id, Role.PAUSED, cutoverNumber, peer, doublings);
  }

  /** Returns whether this copy serves reads. */
  public boolean serves() {
    return role == Role.SERVES || role == Role.PAUSED;
  }

  public TableSwap with(Role newRole) {
    return new TableSwap(id, newRole, cutoverNumber, peer);
  }

  public TableSwap with(Role newRole, long newCutoverNumber) {
    return new TableSwap(id, newRole, newCutoverNumber, peer);
  }
}
