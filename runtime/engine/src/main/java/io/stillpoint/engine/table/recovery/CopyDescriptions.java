package io.stillpoint.engine.table.recovery;

import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.format.table.TableSwap.Role;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;

/** Describes the copies of a table to the operator. */
final class CopyDescriptions {
  private CopyDescriptions() {}

  static String problem(TableCopies table) {
    return problem(table, instance -> Optional.empty());
  }

  /** Also says why an unchecked instance must not be opened, if the function gives a reason. */
  static String problem(TableCopies table, Function<String, Optional<String>> openingProblem) {
    StringJoiner text = new StringJoiner(" ");
    String served = table.serving().map(copy -> "Served by '" + copy.instance() + "'").orElse("");
    text.add(
        switch (table.diagnose()) {
          case UNREGISTERED -> "Not in the name registry.";
          case STALE_COPY -> served + ", but a stale copy exists.";
          case DUPLICATE -> served + ", but another copy is equally recent.";
          case UNRECORDED_SWAP ->
              served + ", but it is marked with a swap that has ended or is unknown.";
          case UNKNOWN -> "Not served while its instance is unavailable.";
          default ->
              "Not served: the registered copy on '"
                  + table.requireRegistration().instance()
                  + "' is missing or outdated.";
        });
    table
        .copies()
        .forEach(copy -> text.add("'" + copy.instance() + "' has " + describe(copy) + "."));
    for (String instance : table.unchecked()) {
      text.add(
          openingProblem
              .apply(instance)
              .orElse("'%s' could not be checked; see instance:diag %<s.".formatted(instance)));
    }
    if (table.completeCopies().isEmpty() && table.unchecked().isEmpty()) {
      text.add(
          "No complete copy was found. Unless the table was deleted on purpose, restore a backup that has one.");
    }
    return text.toString();
  }

  static String describe(LocatedTable copy) {
    if (copy.isActive()) {
      return copy.cutoverNumber() == 0
          ? "the original copy"
          : "a copy that took over at " + time(copy.cutoverNumber());
    } else if (!copy.isComplete()) {
      return "an incomplete copy";
    }
    // The data can be older than this time: recovery also retires restored copies.
    return "an old copy that was retired at "
        + time(copy.requireSwap().cutoverNumber())
        + (copy.hasRole(Role.COPY) ? ", possibly with parts of later writes" : "");
  }

  private static Instant time(long cutoverNumber) {
    return Instant.ofEpochMilli(cutoverNumber).truncatedTo(ChronoUnit.SECONDS);
  }
}
