package io.stillpoint.console.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.console.command.Shell;
import io.stillpoint.engine.admin.AdminException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Tests that a source that hangs cannot use up the threads that also serve the health probes. */
@Tag("OPS-14")
class StatusApiTest {
  @Test
  @Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
  void sharesOneReadOfArchivesThatHangs() throws Exception {
    Semaphore reads = new Semaphore(0);
    CompletableFuture<Object> hanging = new CompletableFuture<>();
    Shell shell =
        new Shell(
            List.of(),
            null,
            type -> {
              reads.release();
              return hanging.join();
            });
    StatusApi status = new StatusApi(shell, null, null);
    for (int i = 0; i < 3; i++) {
      // Ends the wait, as its timeout would.
      Thread.currentThread().interrupt();
      assertThrows(AdminException.class, () -> status.read("archives:000000000000:Music"));
      assertTrue(Thread.interrupted());
    }
    reads.acquire();
    assertEquals(0, reads.availablePermits());
    hanging.complete(null);
  }
}
