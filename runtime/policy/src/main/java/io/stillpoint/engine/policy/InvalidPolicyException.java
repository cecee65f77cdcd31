package io.stillpoint.engine.policy;

/** A policy cannot be evaluated. The message has the position and the remedy. */
public sealed class InvalidPolicyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  InvalidPolicyException(String policy, String position, String problem, String remedy) {
    super(describe(policy, "is invalid", position, problem, remedy), null, false, false);
  }

  /** Returns a sentence about a part of a policy, and another with the remedy. */
  static String describe(
      String policy, String finding, String position, String problem, String remedy) {
    // The parts quote the policy, which a client may have written.
    return "Policy %s %s%s: %s. %s."
        .formatted(policy, finding, position.isEmpty() ? "" : " at " + position, problem, remedy)
        .replaceAll("\\p{Cc}", "?");
  }

  /** A well-formed part names an action, resource or key that this server does not have. */
  static final class UnknownName extends InvalidPolicyException {
    private static final long serialVersionUID = 1L;

    /** Replaces the message if the policy is accepted without the part. */
    final String note;

    UnknownName(String policy, String position, String problem, String remedy) {
      super(policy, position, problem, remedy);
      note = describe(policy, "allows nothing", position, problem, remedy);
    }
  }
}
