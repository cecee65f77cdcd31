package io.stillpoint.engine.admin;

import java.util.List;

/**
 * Describes a table whose copies disagree with the name registry.
 *
 * @param problem what disagrees, and whether the table still serves
 * @param safeInstance the instance to pass to {@link Recovery#use} if that needs no decision from
 *     the operator; otherwise empty
 * @param remedies alternative shell commands that resolve the disagreement
 */
public record Disagreement(
    String account, String table, String problem, String safeInstance, List<String> remedies) {
  public Disagreement {
    remedies = List.copyOf(remedies);
  }
}
