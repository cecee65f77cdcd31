package io.stillpoint.bench;

import io.stillpoint.bench.postgres.PostgresServer;
import io.stillpoint.bench.snapshot.Bulk;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.snapshot.StepListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** Exported tables on PostgreSQL, each in a database of its own. */
record PostgresStore(PostgresServer postgres) implements ExportMemory.Store {
  @Override
  public void configure(Path folder) throws IOException {
    postgres.configure(folder);
  }

  @Override
  public void fill(Path folder, IntFunction<Map<String, AttributeValue>> items, List<Integer> order)
      throws IOException, InterruptedException {
    try (PostgresInstance instance = postgres.open(StepListener.NONE)) {
      Bulk.load(instance.storage(), Bulk.table(instance.storage(), "bench"), items, order);
    }
  }
}
