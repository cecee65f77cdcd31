package io.stillpoint.engine.deployment.signed;

import java.util.Optional;

/**
 * What a server has made of its turn in a {@link Rollout}. It is part of the signed record, so
 * write access to the database is not enough to forge it.
 *
 * @param proven whether this server or an earlier one has really run the change, as its canary
 * @param obstacle why the turn takes longer than it should, for the operator
 */
public record Receipt(Status status, boolean proven, Optional<String> obstacle) {
  public static final Receipt NONE = new Receipt(Status.PENDING, false, Optional.empty());

  /** The names are stored. */
  public enum Status {
    /** The server has said nothing since its turn began. */
    PENDING,
    /** The server runs the change, and waits for the canary time. */
    CANARY,
    /** The server cannot stop a bundle, and has saved the wanted version for its next start. */
    AWAITING_RESTART,
    POSITIVE
  }

  public static Receipt canary(Optional<String> obstacle) {
    return new Receipt(Status.CANARY, false, obstacle);
  }

  public Receipt awaitingRestart(String reason) {
    return new Receipt(Status.AWAITING_RESTART, proven, Optional.of(reason));
  }

  /** Ends the turn of a server that runs the change. */
  public static Receipt worked() {
    return new Receipt(Status.POSITIVE, true, Optional.empty());
  }

  /** Ends the turn of a server that has only stored the change, as a pinned one does. */
  public Receipt stored() {
    return new Receipt(Status.POSITIVE, proven, Optional.empty());
  }

  Receipt forNextTurn() {
    return new Receipt(Status.PENDING, proven, Optional.empty());
  }
}
