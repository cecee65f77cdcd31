package io.stillpoint.engine.deployment.ownership;

/**
 * All that a server knows when it asks whether it may write somewhere. It consists of enums and
 * flags, without names or times, so that a test can try every combination. No component is null.
 */
public record Evidence(Standing standing, Role role, Observation observation) {
  /** What a server knows about itself, from its data folder and its home. */
  public enum Standing {
    /** The state file cannot be read, and may have held a reason to refuse. */
    DAMAGED_STATE,
    /** The home may be a clone, or has replaced one, and no operator has decided. */
    POSSIBLE_CLONE,
    /** No home has been admitted since the server started. */
    UNVERIFIED_HOME,
    CONFIRMED
  }

  /** What the server wants to write to. */
  public enum Role {
    HOME,
    /** A backup store inside the data folder, which no other server can reach. */
    PRIVATE_STORE,
    /** Anything else that the home names: an instance, a backup store, a bucket or a function. */
    OUTSIDE,
    /** An instance that a detached clone has left to its original. */
    DISOWNED
  }
}
