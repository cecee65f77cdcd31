package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that authorize PartiQL statements wrongly. */
final class StatementMutants {
  private static final String TESTS = "io.stillpoint.engine.dynamodb.dispatch.";

  private StatementMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "PartiQL writes count as reads",
                TESTS + "StatementAuthorizationTest#checksEveryStatement",
                "IAM-2/denied")
            .edit(
                "dynamodb/partiql/StatementAccesses.java",
                "\"PartiQLDelete\"",
                "\"PartiQLSelect\""),
        Mutant.ofEngine(
                "the item explorer passes on writes",
                "io.stillpoint.engine.dynamodb.partiql.ItemAdminTest#passesOnlySelectsAndWithReadOnlyRole",
                "OPS-14/read-only")
            .edit("dynamodb/partiql/ItemAdmin.java", "!statement.isSelect()", "false"));
  }
}
