package io.stillpoint.engine.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** Tells operators why policies allow or deny a request (IAM-7). Thread-safe. */
@ProviderType
public interface AccessDecisions {
  /** Who is supposed to send a request. */
  sealed interface Sender {}

  /** An existing access key. */
  record Key(String name) implements Sender {}

  /**
   * An imagined session. The role's trust policy is not consulted.
   *
   * @param policy the JSON of a session policy
   * @param claims empty, or those of a web identity: {@code iss}, and any of {@code sub}, {@code
   *     aud} and {@code amr}
   */
  record Session(
      String account,
      String role,
      String name,
      Map<String, String> tags,
      Optional<String> policy,
      Map<String, String> claims)
      implements Sender {}

  /**
   * A request to explain.
   *
   * @param operation such as {@code Query}; empty to infer it from the body
   * @param body the JSON of the request
   * @param tls whether the request is supposed to arrive over TLS
   */
  record Question(
      Sender sender, Optional<String> operation, String body, String sourceIp, boolean tls) {}

  /**
   * The decision about a request. Any item values in it come from the question.
   *
   * @param principal the sender's ARN
   * @param allowed whether every check allows the request
   */
  record Explanation(String principal, String operation, boolean allowed, List<Check> checks) {}

  /**
   * The decision about one action on one resource.
   *
   * @param context the values of the condition keys, by lower-case name. A key has no values if a
   *     policy asks for it and the request lacks it
   * @param decision names the deciding statement, or says that there is none
   */
  record Check(
      String action,
      String resource,
      Map<String, List<String>> context,
      boolean allowed,
      String decision,
      List<Statement> statements) {}

  /** Whether a statement matches the action, resource and context of a check, and why. */
  record Statement(String name, String effect, boolean matched, String reason) {}

  /**
   * A request that policies have denied. It has no value of an item or key.
   *
   * @param sender a key's name, {@code ROLE/SESSION}, or the issuer and subject of a web identity
   */
  record Denial(
      Instant time,
      String sender,
      String sourceIp,
      String action,
      String resource,
      String decision) {}

  /**
   * Decides a request without running it. Blocks to read the definitions of its tables.
   *
   * @throws AdminException if the sender is unknown, or the request or session policy is invalid
   */
  Explanation explain(Question question);

  /** Returns this server's latest denials since its start, newest first. */
  List<Denial> recentDenials();
}
