package io.stillpoint.engine.table.recovery;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Area;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.deployment.OwnershipGuard;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.table.recovery.TableCopies.Diagnosis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Reports the tables whose copies disagree with the name registry, or whose instance is missing.
 */
@Component(service = FindingSource.class)
public final class TableFindings implements FindingSource {
  private final BackendDirectory backends;
  private final InstanceAdmission admission;
  private final ServerRegistry servers;
  private final OwnershipGuard guard;
  private final Inventory inventory;
  private final TableRemedies remedies;

  @Activate
  public TableFindings(
      @Reference BackendDirectory backends,
      @Reference InstanceAdmission admission,
      @Reference ServerRegistry servers,
      @Reference OwnershipGuard guard,
      @Reference Inventory inventory,
      @Reference TableRemedies remedies) {
    this.backends = backends;
    this.admission = admission;
    this.servers = servers;
    this.guard = guard;
    this.inventory = inventory;
    this.remedies = remedies;
  }

  @Override
  public Area area() {
    return Area.TABLES;
  }

  @Override
  public List<Finding> findings() {
    List<TableCopies> tables = inventory.find(this::needsOperator);
    Optional<String> blindSpot = tables.isEmpty() ? Optional.empty() : blindSpot();
    Map<String, Long> namesakes =
        tables.stream()
            .collect(Collectors.groupingBy(TableFindings::subject, Collectors.counting()));
    List<Finding> findings = new ArrayList<>();
    for (TableCopies table : tables) {
      String subject = subject(table);
      StringJoiner problem =
          new StringJoiner(" ")
              .add(CopyDescriptions.problem(table, instance -> guard.opening(instance).problem()));
      boolean nameTaken = remedies.isNameTaken(table);
      if (nameTaken) {
        problem.add("It cannot be served while another table has its name.");
      }
      if (nameTaken || (table.registration() == null && namesakes.getOrDefault(subject, 0L) > 1)) {
        subject += "@" + table.id();
      }
      if (table.swap() != null && table.diagnose() != Diagnosis.STALE_COPY) {
        problem.add(
            "Choosing a copy or giving up the table ends its swap, for all tables in that swap.");
      }
      blindSpot.ifPresent(problem::add);
      findings.add(
          new Finding(
              subject, problem.toString(), blindSpot.isPresent() ? List.of() : offer(table)));
    }
    return findings;
  }

  private static String subject(TableCopies table) {
    return Finding.tableSubject("table", table.account(), table.name());
  }

  /** Leaves out the tables of a refused database, about which the operator decides as a whole. */
  private boolean needsOperator(TableCopies table) {
    return table.disagrees()
        || (table.diagnose() == Diagnosis.UNKNOWN
            && admission.refusal(table.expectedInstance()).isEmpty());
  }

  /** Returns why this server must not decide about copies, or empty if it may. */
  private Optional<String> blindSpot() {
    for (ServerRegistry.Report server : servers.running(defaultDeadline())) {
      for (String instance : server.serving()) {
        if (!backends.isServing(instance)) {
          return Optional.of(
              "This server cannot check '%s', which the server %s serves. Run recover there."
                  .formatted(instance, server.id()));
        }
      }
    }
    return Optional.empty();
  }

  private List<Remedy> offer(TableCopies table) {
    return remedies.offer(table).stream()
        .map(shown ->
            new Remedy(
                shown.name(),
                shown.effect(),
                shown.kind(),
                () -> applyIfStillOffered(table.id(), shown)))
        .toList();
  }

  /** Examines the table again, because an instance with a better copy may have returned. */
  private void applyIfStillOffered(TableId id, Remedy shown) {
    Optional<String> blindSpot = blindSpot();
    if (blindSpot.isPresent()) {
      throw new AdminException(blindSpot.get());
    }
    Remedy current =
        inventory.find(table -> table.id().equals(id) && needsOperator(table)).stream()
            .flatMap(table -> remedies.offer(table).stream())
            .filter(
                remedy -> remedy.effect().equals(shown.effect()) && remedy.kind() == shown.kind())
            .findFirst()
            .orElseThrow(() ->
                new AdminException(
                    "The table has changed since the plan was made. Run recover again."));
    current.action().run();
  }
}
