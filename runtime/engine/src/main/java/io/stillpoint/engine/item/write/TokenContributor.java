package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Spaces;
import io.stillpoint.format.table.TableDefinition;
import java.util.List;

/**
 * Stores a transaction's idempotency token. A swap transfers tokens, so that a retry after cutover
 * is still recognized. A token belongs to no single item and is its own owner.
 */
final class TokenContributor implements WriteContributor {
  @Override
  public Descriptor descriptor() {
    return new Descriptor("client request tokens", Treatment.COPY, Treatment.SKIP);
  }

  @Override
  public List<Integer> spaces(TableDefinition table) {
    return List.of(Spaces.TOKENS);
  }

  @Override
  public void contribute(WritePlan plan) {
    if (plan.token() != null) {
      plan.token().addTo(plan);
    }
  }
}
