package io.stillpoint.engine.table;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.OrphanSummary;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.directory.InstanceState;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.model.DescribeTable;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.engine.registry.NameRegistry;
import io.stillpoint.engine.registry.TableRegistration;
import io.stillpoint.engine.table.NamelessTables.Nameless;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Shows the name registry, and what each table's instance says of it, to operators. */
@Component(service = Tables.class)
public final class RegistryTables implements Tables {
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** How long a list waits for the sizes of all its tables together. */
  private static final Duration MEASURING = Duration.ofSeconds(2);

  private static final Duration RECLAIMING = Duration.ofSeconds(30);

  private final NameRegistry registry;
  private final TableOperations operations;
  private final ControlPlane control;
  private final BackendDirectory backends;
  private final NamelessTables nameless;

  @Activate
  public RegistryTables(
      @Reference NameRegistry registry,
      @Reference TableDirectory tables,
      @Reference TableOperations operations,
      @Reference ControlPlane control,
      @Reference BackendDirectory backends) {
    this.registry = registry;
    this.operations = operations;
    this.control = control;
    this.backends = backends;
    this.nameless = new NamelessTables(backends, registry, tables, control.lifecycle());
  }

  @Override
  public List<TableSummary> list() {
    List<TableRegistration> rows = rows(Deadline.after(PATIENCE));
    Deadline measuring = Deadline.after(MEASURING);
    Map<String, String> late = new HashMap<>();
    return rows.stream().map(row -> summary(row, measuring, late)).toList();
  }

  @Override
  public List<String> names() {
    return rows(Deadline.after(PATIENCE)).stream()
        .map(TableRegistration::name)
        .distinct()
        .sorted()
        .toList();
  }

  private List<TableRegistration> rows(Deadline deadline) {
    try {
      return registry.listAll(deadline);
    } catch (StorageException | ServiceException e) {
      throw new AdminException("The names of the tables cannot be read: " + e.getMessage());
    }
  }

  /**
   * @param measuring until when the list waits for sizes
   * @param late by instance, what those said that let a table's time pass: they are not asked again
   */
  private TableSummary summary(
      TableRegistration row, Deadline measuring, Map<String, String> late) {
    String problem = late.get(row.instance());
    if (problem != null) {
      return broken(row, problem);
    }
    // One for each row: a slow instance must not use up the others' time.
    Deadline deadline = Deadline.after(PATIENCE);
    try {
      Optional<FoundTable> found = find(row, deadline, late);
      if (found.isEmpty()) {
        return broken(row, missing(row, deadline));
      }
      Optional<TableSizes.Sizes> sizes = control.sizes().of(found.get(), measuring);
      return new TableSummary(
          row.account(),
          row.name(),
          row.instance(),
          found.get().status().name(),
          OptionalLong.of(found.get().definition().indexes().size()),
          sizes.isPresent() ? OptionalLong.of(sizes.get().items().entries()) : OptionalLong.empty(),
          sizes.isPresent() ? OptionalLong.of(sizes.get().items().bytes()) : OptionalLong.empty(),
          "");
    } catch (StorageException | ServiceException e) {
      return broken(row, e.getMessage());
    } catch (RuntimeException e) {
      // A broken row never fails the list.
      return broken(row, "Its definition cannot be read: " + e);
    }
  }

  private Optional<FoundTable> find(
      TableRegistration row, Deadline deadline, Map<String, String> late) {
    try {
      return operations.find(row, deadline);
    } catch (StorageException | ServiceException e) {
      if (deadline.hasPassed()) {
        late.put(row.instance(), e.getMessage());
      }
      throw e;
    }
  }

  private String missing(TableRegistration row, Deadline deadline) {
    return control.lifecycle().isLost(row, deadline)
        ? "It was in the memory of '"
            + row.instance()
            + "', which has begun anew: create it again, or delete it."
        : "'"
            + row.instance()
            + "' has no such table any more: its database is another one, or was put back to an"
            + " older time. swap:status says whether another instance has it too; if none has,"
            + " DeleteTable frees the name, once swap:finish has ended its swap.";
  }

  private static TableSummary broken(TableRegistration row, String problem) {
    return new TableSummary(
        row.account(),
        row.name(),
        row.instance(),
        "UNAVAILABLE",
        OptionalLong.empty(),
        OptionalLong.empty(),
        OptionalLong.empty(),
        problem);
  }

  @Override
  public String describeJson(String account, String name) {
    try {
      return operations
          .describeTable(account, new DescribeTable(TableRef.of(name)), Deadline.after(PATIENCE))
          .utf8();
    } catch (StorageException | ServiceException e) {
      throw new AdminException(e.getMessage());
    }
  }

  @Override
  public List<OrphanSummary> orphans() {
    List<OrphanSummary> rows = new ArrayList<>();
    for (InstanceState instance : backends.instances()) {
      if (instance.refused()) {
        continue;
      }
      try (Lease<StorageEngine> lease = backends.lease(instance.name())) {
        lease.service().diagnostics().orphans(Deadline.after(PATIENCE)).stream()
            .map(
                one ->
                    new OrphanSummary(
                        instance.name(), one.name(), OptionalLong.of(one.bytes()), ""))
            .forEach(rows::add);
        nameless.of(instance.name(), Deadline.after(PATIENCE)).stream()
            .map(this::nameless)
            .forEach(rows::add);
      } catch (ServiceException | StorageException e) {
        rows.add(new OrphanSummary(instance.name(), "", OptionalLong.empty(), e.getMessage()));
      }
    }
    return rows;
  }

  private OrphanSummary nameless(Nameless one) {
    PlacedTable table = one.table();
    if (!one.serving().isEmpty()) {
      // The sizes that are kept are those of the side that serves.
      return new OrphanSummary(
          table.instance(),
          one.label(),
          OptionalLong.empty(),
          "What a swap that has ended left of a table that '" + one.serving() + "' serves.");
    }
    FoundTable found =
        new FoundTable(
            table.definition(),
            table.definition().status(),
            table.stored().revision(),
            table.instance());
    Optional<TableSizes.Sizes> sizes = control.sizes().of(found);
    return new OrphanSummary(
        table.instance(),
        one.isProtected() ? "" : one.label(),
        sizes.isPresent() ? OptionalLong.of(sizes.get().items().bytes()) : OptionalLong.empty(),
        one.isProtected()
            ? one.label()
                + " is a whole table whose name the home instance does not know. It is protected"
                + " against deletion and stays."
            : "A whole table whose name the home instance does not know. Other servers may use it"
                + " until they are restarted.");
  }

  @Override
  public List<String> reclaim(String instance, List<String> data) {
    Deadline deadline = Deadline.after(RECLAIMING);
    Map<Boolean, List<String>> wanted =
        data.stream().collect(Collectors.partitioningBy(NamelessTables::isLabel));
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      List<String> removed = new ArrayList<>();
      if (!wanted.get(true).isEmpty()) {
        removed.addAll(nameless.delete(instance, wanted.get(true), deadline));
      }
      if (!wanted.get(false).isEmpty()) {
        removed.addAll(lease.service().diagnostics().reclaim(wanted.get(false), deadline));
      }
      return removed;
    } catch (ServiceException | StorageException e) {
      throw new AdminException(e.getMessage());
    }
  }
}
