package io.stillpoint.engine.warmup;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.backend.probe.ProbeTables;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.request.WarmUp;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins warm-ups on the scratch table that the compatibility check keeps on each instance.
 * Backends know nothing of schemas, so this class gives that table two definitions in memory: with
 * an index, and without, because such writes take different paths.
 */
@Component(service = WarmUp.Source.class)
public final class WarmUpService implements WarmUp.Source {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUpService.class);

  /** The first warm-up may have to create the table, which takes seconds on some databases. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final BackendDirectory backends;
  private final BackendServices services;
  private final RequestSuspensions suspensions;
  private final EngineClock clock;
  private final Metadata metadata;
  private final NameRegistry registry;
  private final TableOperations operations;
  private final PeerCoverage peers;

  @Activate
  public WarmUpService(
      @Reference BackendDirectory backends,
      @Reference BackendServices services,
      @Reference RequestSuspensions suspensions,
      @Reference EngineClock clock,
      @Reference Metadata metadata,
      @Reference NameRegistry registry,
      @Reference TableOperations operations,
      @Reference PeerCoverage peers) {
    this.backends = backends;
    this.services = services;
    this.suspensions = suspensions;
    this.clock = clock;
    this.metadata = metadata;
    this.registry = registry;
    this.operations = operations;
    this.peers = peers;
  }

  @Override
  public Optional<WarmUp> begin() {
    Map<String, Long> generations = sharedInstances();
    if (!generations.containsKey(metadata.home()) || !mayRun(generations)) {
      return Optional.empty();
    }
    List<Lease<StorageEngine>> leases = new ArrayList<>();
    List<LocatedTable> tables = new ArrayList<>();
    Deadline deadline = Deadline.after(TIMEOUT);
    for (String instance : generations.keySet()) {
      try {
        Lease<StorageEngine> lease = backends.lease(instance);
        leases.add(lease);
        StoredTable scratch = ProbeTables.openScratch(lease.unguarded(), clock.instant(), deadline);
        tables.addAll(plainAndIndexed(instance, scratch));
      } catch (RuntimeException e) {
        // No guard has translated the backend's exceptions.
        LOG.info("The warm-up leaves out the instance '{}': {}", instance, e.getMessage());
      }
    }
    if (tables.isEmpty()) {
      leases.forEach(Lease::close);
      return Optional.empty();
    }
    return Optional.of(
        new ScratchEngine(clock, metadata, registry, leases, tables, () -> mayRun(generations)));
  }

  /** Returns the generation of the service of each shared instance that accepts requests. */
  private Map<String, Long> sharedInstances() {
    return backends.instances().stream()
        .filter(InstanceState::isServing)
        .map(InstanceState::name)
        .filter(name -> backends.isShared(name) && suspensions.find(name) == null)
        .collect(Collectors.toMap(name -> name, services::generation));
  }

  /** The warm-up's leases must not delay an update, nor outlast a refusal of the database. */
  private boolean mayRun(Map<String, Long> generations) {
    Map<String, Long> current = sharedInstances();
    if (!current.entrySet().containsAll(generations.entrySet())) {
      LOG.info("Not waiting for a warm-up: a backend has failed or is being updated.");
      return false;
    }
    if (!peers.cover(current.keySet())) {
      LOG.info("Not waiting for a warm-up: no other server is known to be healthy and serving.");
      return false;
    }
    return true;
  }

  private List<LocatedTable> plainAndIndexed(String instance, StoredTable scratch) {
    TableDefinition schema = operations.define(SystemTables.ACCOUNT, WarmUpScripts.schema(), null);
    return List.of(
        new LocatedTable(
            instance,
            scratch,
            define(
                scratch,
                "warm-up-plain-" + instance,
                schema.withIndexes(List.of(), schema.nextSpace()))),
        new LocatedTable(
            instance, scratch, define(scratch, "warm-up-indexed-" + instance, schema)));
  }

  private static TableDefinition define(StoredTable scratch, String name, TableDefinition schema) {
    List<IndexDefinition> indexes =
        schema.indexes().stream().map(index -> index.with(IndexStatus.ACTIVE, false)).toList();
    return new TableDefinition(
        scratch.id(),
        schema.account(),
        name,
        TableStatus.ACTIVE,
        schema.created(),
        schema.key(),
        schema.billingMode(),
        schema.throughput(),
        schema.tableClass(),
        false,
        indexes,
        schema.nextSpace(),
        null);
  }
}
