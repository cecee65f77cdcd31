package io.stillpoint.engine.admin;

import io.stillpoint.engine.request.Caller;
import java.util.List;
import java.util.Set;

/**
 * Something that a restore, a clone or a loss has left for an operator to settle. No component is
 * null.
 *
 * @param subject unique within a plan, such as {@code instance/main} or {@code table/Orders}
 * @param problem what was observed, for people. Lines after the first are details, which the shell
 *     leaves out if they are long
 * @param remedies alternatives, of which at most one is routine. Empty if the remedy lies outside
 *     the server, as {@code problem} then explains
 * @param explains other areas, whose findings would only follow from this one. The plan leaves
 *     those out
 */
public record Finding(String subject, String problem, List<Remedy> remedies, Set<Area> explains) {
  /** The parts of a plan, in the order in which they are applied. */
  public enum Area {
    INSTANCES,
    DECLARATIONS,
    KEYS,
    TABLES,
    TRIGGERS,
    BACKUP_STORE
  }

  /**
   * One way to settle a finding.
   *
   * @param name the word that chooses it, such as {@code detach}
   * @param effect what it does, for people. It is part of what the operator confirms, so it must
   *     not contain ages or counters that change by themselves
   * @param action blocks, and fails as {@link FindingSource#findings} does. It must refuse if the
   *     state that it was planned for has changed, and be safe to interrupt
   */
  public record Remedy(String name, String effect, Kind kind, Runnable action) {
    /** What an operator must say before a remedy is applied. */
    public enum Kind {
      /** Discards nothing and needs no judgment, so confirming the plan is enough. */
      ROUTINE,
      /** Discards nothing, but only the operator knows whether it is right. It must be chosen. */
      CHOICE,
      /** Gives up acknowledged writes. It must be chosen, with {@code --discard-writes}. */
      DISCARDS_WRITES
    }
  }

  public Finding {
    remedies = List.copyOf(remedies);
    explains = Set.copyOf(explains);
  }

  /** Creates a finding that explains no others. */
  public Finding(String subject, String problem, List<Remedy> remedies) {
    this(subject, problem, remedies, Set.of());
  }

  /**
   * Returns a subject such as {@code table/Orders}, which names any account but the default one.
   */
  public static String tableSubject(String prefix, String account, String table) {
    return prefix + "/" + (account.equals(Caller.DEFAULT_ACCOUNT) ? "" : account + "/") + table;
  }
}
