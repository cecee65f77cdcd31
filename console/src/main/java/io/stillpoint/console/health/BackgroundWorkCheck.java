package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.PollerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports a failing poller, and the table operations, drops and backfills that are held up. */
@Component(property = "hc.name=background work")
public final class BackgroundWorkCheck implements HealthCheck {
  private static final Duration MAX_DROP_DELAY = Duration.ofMinutes(1);

  private final Poller poller;

  @Activate
  public BackgroundWorkCheck(@Reference Poller poller) {
    this.poller = poller;
  }

  @Override
  public Result execute() {
    return check(poller.status(), Instant.now());
  }

  static Result check(PollerStatus status, Instant now) {
    if (status.problem().isPresent()) {
      return new Result(CRITICAL, status.problem().get());
    }
    for (PollerStatus.Operation operation : status.operations()) {
      if (operation.problem().isPresent()) {
        return new Result(
            WARN,
            "%s for '%s' is waiting for instance '%s': %s"
                .formatted(
                    operation.name(),
                    operation.table(),
                    operation.instance(),
                    operation.problem().get()));
      }
    }
    // A backend that cannot drop a table yet reports no error, so only the time shows a stall.
    Instant overdue = now.minus(MAX_DROP_DELAY);
    for (PollerStatus.Drop drop : status.drops()) {
      if (drop.since().isBefore(overdue)) {
        return new Result(
            WARN,
            "Instance '%s' has been unable to drop data of '%s' since %s. %s"
                .formatted(
                    drop.instance(),
                    drop.table(),
                    Formats.time(drop.since()),
                    drop.holders().isEmpty()
                        ? "See the server log."
                        : "It waits for " + describeHolders(drop) + "; see poller:status."));
      }
    }
    for (PollerStatus.Operation operation : status.operations()) {
      if (operation.due().filter(overdue::isAfter).isPresent()) {
        return new Result(
            WARN,
            "%s for '%s' on instance '%s' was due at %s and has not finished."
                .formatted(
                    operation.name(),
                    operation.table(),
                    operation.instance(),
                    Formats.time(operation.due().orElseThrow())));
      }
    }
    for (PollerStatus.Backfill backfill : status.backfills()) {
      if (backfill.problem().isPresent()) {
        return new Result(
            WARN,
            "The backfill of index '"
                + backfill.index()
                + "' is waiting: "
                + backfill.problem().get());
      }
    }
    return new Result(
        OK,
        "%s being created or deleted, %s"
            .formatted(
                Formats.count(status.operations().size(), "table"),
                Formats.count(status.backfills().size(), "index backfill")));
  }

  private static String describeHolders(PollerStatus.Drop drop) {
    return drop.holders().stream()
        .map(holder ->
            holder.snapshot().map(open -> "snapshot " + open.id()).orElse(holder.session()))
        .collect(Collectors.joining(", "));
  }
}
