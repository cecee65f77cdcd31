package io.stillpoint.engine.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Collects what the author of an accepted policy should know. Not thread-safe. */
final class Notes {
  private final List<String> sentences = new ArrayList<>();
  private final boolean hasReader;

  /** Creates the notes of a policy. If nobody would read them, no part is ever skipped. */
  Notes(boolean hasReader) {
    this.hasReader = hasReader;
  }

  /**
   * Parses a part of a statement. If the part names something unknown, and the policy can only
   * grant less without it, notes that and returns empty. A Deny or a {@code Not} form that lost a
   * part would grant more, so it is refused.
   *
   * @param negated whether the part can match by an absence, as under {@code NotAction}
   */
  <T> Optional<T> skipIfHarmless(Effect effect, boolean negated, Supplier<T> parser) {
    try {
      return Optional.of(parser.get());
    } catch (InvalidPolicyException.UnknownName unknown) {
      if (effect == Effect.DENY || negated || !hasReader) {
        throw unknown;
      }
      sentences.add(unknown.note);
      return Optional.empty();
    }
  }

  void warnOfDifference(Element where, String problem, String remedy) {
    sentences.add(
        InvalidPolicyException.describe(
            where.policy(), "means something else on AWS", where.path(), problem, remedy));
  }

  List<String> toList() {
    return List.copyOf(sentences);
  }
}
