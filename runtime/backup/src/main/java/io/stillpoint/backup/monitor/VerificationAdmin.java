package io.stillpoint.backup.monitor;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.admin.TableVerifier;
import io.stillpoint.backup.catalog.Verifications;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.backup.job.BackupJob.Kind;
import io.stillpoint.backup.verify.Repair;
import io.stillpoint.backup.verify.Verification;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link TableVerifier}, and warns about mismatches without naming their keys. */
@Component(
    service = {TableVerifier.class, MetricSource.class, HealthCheck.class},
    property = "hc.name=verification")
public final class VerificationAdmin implements TableVerifier, MetricSource, HealthCheck {
  private final BackupService service;
  private final TableLookup lookup;
  private final ChangeLogs changeLogs;
  private final Verifications verifications;

  @Activate
  public VerificationAdmin(
      @Reference BackupService service,
      @Reference TableLookup lookup,
      @Reference ChangeLogs changeLogs,
      @Reference Verifications verifications) {
    this.service = service;
    this.lookup = lookup;
    this.changeLogs = changeLogs;
    this.verifications = verifications;
  }

  @Override
  public String start(String account, String table, Set<Option> options, long rate) {
    if (rate < 0) {
      throw new AdminException("The rate must not be negative.");
    }
    return AdminErrors.translate(
        "job:list",
        () -> {
          TableDefinition found =
              service.findSource(
                  TableRef.named(table),
                  CallContext.forBackground(account, TableData.defaultDeadline()));
          if (options.contains(Option.ARCHIVE) && !ChangeLogSettings.of(found).hasRecovery()) {
            throw new AdminException(
                "Table '" + table + "' has no archive: its point-in-time recovery is disabled.");
          }
          return service
              .submitter()
              .start(
                  new BackupJob.Verify(
                      service.submitter().newHeader(found),
                      options.contains(Option.ARCHIVE),
                      repair(options),
                      options.contains(Option.DELETE_DAMAGED),
                      /* schedule= */ null,
                      rate == 0 ? null : rate))
              .id();
        });
  }

  private static Repair repair(Set<Option> options) {
    if (options.contains(Option.ACCEPT_LOSS)) {
      return Repair.ACCEPT_LOSS;
    }
    return options.contains(Option.REPAIR) ? Repair.WRONG_ENTRIES : Repair.NOTHING;
  }

  @Override
  public void discardChangeLog(String account, String table) {
    AdminErrors.translate("table:list", () -> changeLogs.erase(account, TableRef.named(table)));
  }

  @Override
  public List<Summary> list() {
    return AdminErrors.translate(
        "table:verifications",
        () -> {
          Map<TableId, List<Verification>> results =
              verifications.list().stream().collect(Collectors.groupingBy(Verification::table));
          return lookup.registrations().stream()
              .sorted(Comparator.comparing(TableRegistration::name))
              .flatMap(row ->
                  results.getOrDefault(row.table(), List.of()).stream()
                      .map(result -> summarize(row, result)))
              .toList();
        });
  }

  private static Summary summarize(TableRegistration row, Verification result) {
    return new Summary(
        row.account(),
        row.name(),
        result.archive() ? Scope.ARCHIVE : Scope.TABLE,
        result.time(),
        result.items(),
        result.mismatches(),
        result.repaired(),
        result.findings());
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    for (Summary last : list()) {
      Map<String, String> labels =
          Map.of("account", last.account(), "table", last.table(), "scope", last.scope().label());
      double age = Duration.between(last.time(), service.now()).toMillis() / 1000.0;
      metrics.add(
          new Metric("verification_age_seconds", "Age of the last verification", labels, age));
      metrics.add(
          new Metric(
              "verification_mismatches",
              "Unrepaired mismatches",
              labels,
              (double) last.unrepaired()));
    }
    return metrics;
  }

  @Override
  public Result execute() {
    List<String> problems = new ArrayList<>();
    try {
      list().stream()
          .filter(last -> last.unrepaired() > 0)
          .map(last ->
              ("The %s verification of '%s' in account %s found mismatches: %d; see"
                      + " table:verifications.")
                  .formatted(last.scope().label(), last.table(), last.account(), last.unrepaired()))
          .forEach(problems::add);
      problems.addAll(BackupMonitor.failures(service, lookup, Kind.VERIFY));
    } catch (AdminException | StorageException | ServiceException e) {
      problems.add("Cannot read the results: " + e.getMessage());
    }
    return problems.isEmpty()
        ? new Result(Result.Status.OK, "No known mismatches")
        : new Result(Result.Status.WARN, String.join(" ", problems));
  }
}
