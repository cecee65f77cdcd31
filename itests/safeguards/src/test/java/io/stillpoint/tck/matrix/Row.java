package io.stillpoint.tck.matrix;

import io.stillpoint.tck.mutant.Mutant;
import java.util.Map;

/**
 * One scenario on one backend, with its expected observations.
 *
 * @param requirement the requirement ID, such as COORD-1
 * @param removed the mechanism that the clients run without, or null. A row with one is a control
 *     and expects the resulting failure
 * @param expected the expected value of each observation: exact text, or a number prefixed by
 *     {@code <}, {@code >} or {@code >=}
 * @param needsOwnServer whether the row disrupts the database server or needs a superuser
 */
record Row(
    String requirement,
    String name,
    Store store,
    Mutant removed,
    Map<String, String> expected,
    Scenario scenario,
    boolean needsOwnServer) {
  Row(
      String requirement,
      String name,
      Store store,
      Mutant removed,
      Map<String, String> expected,
      Scenario scenario) {
    this(requirement, name, store, removed, expected, scenario, false);
  }

  /** Returns a copy that runs only on a dedicated database server. */
  Row onOwnServer() {
    return new Row(requirement, name, store, removed, expected, scenario, true);
  }

  /** Performs the scenario and records its observations. */
  @FunctionalInterface
  interface Scenario {
    void run(Run run) throws Exception;
  }

  boolean isControl() {
    return removed != null;
  }

  String title() {
    return requirement + "/" + name + "/" + store.title();
  }
}
