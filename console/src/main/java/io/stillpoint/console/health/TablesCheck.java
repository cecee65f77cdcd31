package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Fails if a table is unavailable. */
@Component(property = "hc.name=tables")
public final class TablesCheck implements HealthCheck {
  private final Tables tableService;

  @Activate
  public TablesCheck(@Reference Tables tableService) {
    this.tableService = tableService;
  }

  @Override
  public Result execute() {
    List<TableSummary> tables = tableService.listWithoutSizes();
    List<TableSummary> unavailable =
        tables.stream().filter(table -> table.problem().isPresent()).toList();
    if (unavailable.isEmpty()) {
      return new Result(OK, Formats.count(tables.size(), "table") + " available");
    }
    TableSummary first = unavailable.get(0);
    return new Result(
        CRITICAL,
        "%s unavailable (see table:list). '%s' is %s: %s"
            .formatted(
                Formats.count(unavailable.size(), "table"),
                first.name(),
                first.status(),
                first.problem().orElseThrow()));
  }
}
