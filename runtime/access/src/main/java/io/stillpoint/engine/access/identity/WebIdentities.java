package io.stillpoint.engine.access.identity;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.role.Issuer;
import java.util.List;
import java.util.Map;

/** Verifies web identity tokens. Thread-safe. */
public interface WebIdentities {
  sealed interface Result {}

  /**
   * The claims of a valid token.
   *
   * @param audience the declared audience that the token names
   * @param tags the session tags of the claim {@code https://aws.amazon.com/tags}
   */
  record Verified(
      Issuer issuer, String subject, String audience, List<String> amr, Map<String, String> tags)
      implements Result {}

  /** A refusal, whose message a client may read. */
  record Refused(Reason reason, String message) implements Result {}

  enum Reason {
    INVALID,
    EXPIRED,
    ISSUER_UNREACHABLE
  }

  /** Accepts only a token of one of these issuers. May block to fetch that issuer's keys. */
  Result verify(String token, List<Issuer> issuers, Deadline deadline);
}
