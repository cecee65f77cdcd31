package io.stillpoint.engine.deployment.signed;

import io.stillpoint.engine.deployment.SensitiveRecord;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The end of a credential, trigger, role, issuer or signed job. It is final, so withdrawals from
 * any source and in any order can simply be added up. It grants nothing, so a server honors it
 * without a signature.
 *
 * @param id the digest of an operator's token, or the ID of what has ended
 */
public record Withdrawal(Kind kind, String id) implements Comparable<Withdrawal> {
  private static final Pattern ID = Pattern.compile("\\p{Graph}{1,128}");

  /** The names are stored. */
  public enum Kind {
    OPERATOR,
    KEY,
    TRIGGER,
    /** A role or issuer. */
    ACCESS,
    /** The sessions that a role had at one time. */
    SESSIONS,
    /** The signature of a migration or import that has ended. */
    SIGNATURE
  }

  public static Withdrawal ofOperator(String digest) {
    return new Withdrawal(Kind.OPERATOR, digest);
  }

  public static Withdrawal ofKey(String id) {
    return new Withdrawal(Kind.KEY, id);
  }

  public static Withdrawal ofTrigger(String id) {
    return new Withdrawal(Kind.TRIGGER, id);
  }

  public static Withdrawal ofAccess(String id) {
    return new Withdrawal(Kind.ACCESS, id);
  }

  static Withdrawal ofSignature(String key) {
    return new Withdrawal(Kind.SIGNATURE, key);
  }

  /** Returns the end of a job that a detached clone has inherited, which cannot be signed again. */
  static Withdrawal ofInherited(SensitiveRecord job) {
    return ofSignature(job.key() + ".inherited");
  }

  /** Returns a revocation of a role's sessions that differs from all earlier ones. */
  public static Withdrawal ofSessions(String roleId) {
    return new Withdrawal(Kind.SESSIONS, roleId + "/" + UUID.randomUUID());
  }

  public boolean revokesSessionsOf(String roleId) {
    return kind == Kind.SESSIONS && id.startsWith(roleId + "/");
  }

  static Optional<Withdrawal> parse(String text) {
    return Arrays.stream(Kind.values())
        .filter(kind -> text.startsWith(kind + "/"))
        .map(kind -> new Withdrawal(kind, text.substring(text.indexOf('/') + 1)))
        .findAny();
  }

  /** Returns false for an ID that no server issues, and that a database may be unable to store. */
  boolean isWellFormed() {
    return ID.matcher(id).matches();
  }

  @Override
  public int compareTo(Withdrawal other) {
    return toString().compareTo(other.toString());
  }

  /** Returns the stored form. */
  @Override
  public String toString() {
    return kind + "/" + id;
  }
}
