package io.stillpoint.engine.deployment.signed;

/** How the record in the metadata store compares with a server's local copy. */
sealed interface Verdict permits Verdict.Follow, Verdict.ChangeDeployment, Refusal {
  /** The stored revision is the server's own, or a signed descendant. */
  record Follow(Revision revision) implements Verdict {}

  /** The stored revision is signed, and the server's copy is from another deployment. */
  record ChangeDeployment(Revision revision) implements Verdict {}
}
