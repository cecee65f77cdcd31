package io.stillpoint.system.backup;

import static io.stillpoint.system.backup.CrossBackendTests.INSTANCES;

import io.stillpoint.system.FelixServer;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.Waits;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares vector searches with brute force on all backends. CassandraIT runs this on its node. */
@Tag("DDB-13")
@Tag("backends")
public abstract class VectorBackendTests {
  @Test
  protected void searchesExactlyAfterBackfillRestoreAndSwap(@TempDir Path data) throws Exception {
    CrossBackendTests.onAllBackends(
        data,
        (server, sdk) -> {
          for (int i = 0; i < INSTANCES.size(); i++) {
            VectorTable table = new VectorTable(sdk, INSTANCES.get(i) + "-vectors");
            table.checkBackfillAndRestore();
            String next = INSTANCES.get((i + 1) % INSTANCES.size());
            table.whileWriting(() -> swap(server, table.name, next));
          }
        });
  }

  private static void swap(FelixServer server, String table, String target) {
    ServiceHandle swaps = ServiceHandle.of(server.context(), "io.stillpoint.engine.admin.Swaps");
    swaps.call("begin", "000000000000", List.of(table), target, true);
    Waits.until(
        () -> table + " has cut over: " + swaps.call("list"),
        () ->
            ((List<?>) swaps.call("list"))
                .stream()
                    .map(Object::toString)
                    .anyMatch(swap -> swap.contains(table) && swap.contains("CUT_OVER")));
  }
}
