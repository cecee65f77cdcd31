package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.TableIntent;
import io.stillpoint.engine.snapshot.SnapshotSource;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Reports the activity of the {@link ControlPlane} and the backends' deferred drops to operators.
 */
@Component(service = Poller.class)
public final class PollerAdmin implements Poller {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ControlPlane control;
  private final TableLifecycle lifecycle;
  private final TransitionScheduler transitions;
  private final BackfillJobs backfills;
  private final DeferredDropReport drops;
  private final BackendDirectory backends;
  private final SettingsSource settings;

  @Activate
  public PollerAdmin(
      @Reference ControlPlane control,
      @Reference TableLifecycle lifecycle,
      @Reference TransitionScheduler transitions,
      @Reference BackfillJobs backfills,
      @Reference BackendDirectory backends,
      @Reference SnapshotSource snapshots,
      @Reference SettingsSource settings) {
    this.control = control;
    this.lifecycle = lifecycle;
    this.transitions = transitions;
    this.backfills = backfills;
    this.backends = backends;
    this.settings = settings;
    drops = new DeferredDropReport(backends, snapshots);
  }

  @Override
  public PollerStatus status() {
    List<PollerStatus.Operation> operations = List.of();
    List<PollerStatus.Backfill> builds = List.of();
    Optional<String> problem = Optional.empty();
    try {
      operations =
          Stream.concat(
                  lifecycle.activeIntents(Deadline.after(TIMEOUT)).stream().map(this::operation),
                  transitions.failing().stream().map(PollerAdmin::operation))
              .toList();
      builds = backfills.unfinished();
    } catch (StorageException | ServiceException e) {
      problem =
          Optional.of("Cannot list table creations and deletions in progress: " + e.getMessage());
    }
    ReconcilerStats.Summary stats = control.stats();

    List<PollerStatus.Drop> deferred = drops.collect(Deadline.after(TIMEOUT));
    boolean idle =
        !stats.working() && operations.isEmpty() && builds.isEmpty() && deferred.isEmpty();
    return new PollerStatus(
        idle ? PollerStatus.State.IDLE : PollerStatus.State.WORKING,
        stats.passes(),
        stats.lastStart(),
        stats.lastDuration(),
        control.nextPass(),
        stats.wakes(),
        operations,
        builds,
        deferred,
        problem);
  }

  private PollerStatus.Operation operation(TableIntent intent) {
    return new PollerStatus.Operation(
        intent.operation(),
        intent.definition().account(),
        intent.definition().name(),
        intent.instance(),
        // A creation intent has no due time; the table definition holds it.
        intent.due().equals(Instant.EPOCH) ? Optional.empty() : Optional.of(due(intent)),
        lifecycle.problem(intent));
  }

  /** With instant tables the engine does not wait, but a backend that defers the drop does. */
  private Instant due(TableIntent deletion) {
    return settings.current().instantTables()
        ? deletion.due().plus(backends.controlPlaneDelay(deletion.instance()))
        : deletion.due();
  }

  private static PollerStatus.Operation operation(TransitionScheduler.Transition transition) {
    TableDefinition table = transition.table();
    return new PollerStatus.Operation(
        table.status() == TableStatus.CREATING ? "CreateTable" : "UpdateTable",
        table.account(),
        table.name(),
        transition.instance(),
        Optional.ofNullable(table.dueAt()),
        transition.problem());
  }

  @Override
  public void wake() {
    drops.retry();
    control.wake("operator");
  }
}
