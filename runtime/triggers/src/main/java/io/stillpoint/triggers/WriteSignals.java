package io.stillpoint.triggers;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.job.NextRun;
import io.stillpoint.engine.job.TablePoller;
import io.stillpoint.engine.job.TableWatcher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tells triggers when their tables may have been written to, so that an idle one reads nothing. No
 * method but {@link #close} blocks. Thread-safe.
 */
final class WriteSignals implements AutoCloseable {
  private static final NextRun WHILE_WRITTEN =
      NextRun.caughtUp(Duration.ofMillis(100), NextRun.NEVER);

  /** Each list is immutable. */
  private final Map<TableId, List<Runnable>> listeners = new ConcurrentHashMap<>();

  private final TableWatcher watcher;
  private final TablePoller<TablePoller.Task> poller;

  WriteSignals(TableWatcher watcher) {
    this.watcher = watcher;
    poller =
        watcher.newPoller(
            Trigger.KIND,
            table -> listeners.containsKey(table.id()),
            table -> (copy, idle) -> signal(table.id()));
  }

  private NextRun signal(TableId table) {
    listeners.getOrDefault(table, List.of()).forEach(Runnable::run);
    return WHILE_WRITTEN;
  }

  void add(TableId table, Runnable listener) {
    listeners.merge(
        table,
        List.of(listener),
        (known, added) -> Stream.concat(known.stream(), added.stream()).toList());
    watcher.survey();
  }

  void remove(TableId table, Runnable listener) {
    listeners.computeIfPresent(
        table, (id, known) -> known.stream().filter(each -> !each.equals(listener)).toList());
    listeners.remove(table, List.of());
  }

  /**
   * Returns whether a write would be signaled. It would not while the table is deleted or out of
   * reach.
   */
  boolean covers(TableId table) {
    return poller.isWatching(table);
  }

  @Override
  public void close() {
    poller.close();
  }
}
