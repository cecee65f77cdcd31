package io.stillpoint.engine.dynamodb.authorization;

import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.format.table.TableDefinition;
import java.util.Optional;

/** Finds tables in any status, and the deleted tables whose streams are still readable. */
@FunctionalInterface
public interface DefinitionFinder {
  /** For an engine that has only item operations. */
  DefinitionFinder NONE = (access, context) -> Optional.empty();

  /** Reads the latest definition that has an access's table or stream. Blocks. */
  Optional<TableDefinition> find(Access access, CallContext context);
}
