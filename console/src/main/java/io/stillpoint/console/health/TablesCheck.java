package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import java.util.List;
import java.util.Optional;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Fails if a table is unavailable, and warns if its requests keep failing. */
@Component(property = "hc.name=tables")
public final class TablesCheck implements HealthCheck {
  @Reference volatile Optional<RequestStatistics> statistics;

  private final Tables tableService;

  @Activate
  public TablesCheck(@Reference Tables tableService) {
    this.tableService = tableService;
  }

  @Override
  public Result execute() {
    ResultLog.Entry availability = checkAvailability();
    List<String> failing =
        statistics.map(RequestStatistics::describeFailingTables).orElse(List.of());
    ResultLog log = new ResultLog();
    if (failing.isEmpty() || availability.getStatus() != OK) {
      log.add(availability);
    }
    failing.forEach(message -> log.add(new ResultLog.Entry(WARN, message)));
    return new Result(log);
  }

  private ResultLog.Entry checkAvailability() {
    List<TableSummary> tables;
    try {
      tables = tableService.listWithoutSizes();
    } catch (AdminException e) {
      // Tables serve without the metadata store, so their failing requests still matter.
      return new ResultLog.Entry(CRITICAL, e.getMessage());
    }
    List<TableSummary> unavailable =
        tables.stream().filter(table -> table.problem().isPresent()).toList();
    if (unavailable.isEmpty()) {
      return new ResultLog.Entry(OK, Formats.count(tables.size(), "table") + " available");
    }
    TableSummary first = unavailable.get(0);
    return new ResultLog.Entry(
        CRITICAL,
        "%s unavailable (see table:list). '%s' is %s: %s"
            .formatted(
                Formats.count(unavailable.size(), "table"),
                first.name(),
                first.status(),
                first.problem().orElseThrow()));
  }
}
