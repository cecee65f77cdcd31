package io.stillpoint.engine.backend.probe;

import static io.stillpoint.engine.backend.probe.WrongAnswerException.require;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.admin.CompatibilityResult;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.support.concurrent.Threads;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of the compatibility check on one instance. The caller chooses the parts, and begins with
 * {@link #readProbeTable}. See docs/operating/plugins.md.
 *
 * <p>Methods block until the deadline at most, and report every failure in their result. One thread
 * calls them; the fields are volatile because the probes have their own threads.
 */
public final class CompatibilityCheck {
  private static final int MAX_THREADS = 8;

  /**
   * The services to test, as the backend has registered them, and what it declares.
   *
   * @param snapshots null if it has none
   */
  public record Subject(
      StorageEngine storage,
      @Nullable SnapshotEngine snapshots,
      ScanOrder order,
      int concurrency) {}

  private final StorageEngine storage;
  private final ScanOrder order;
  private final SnapshotProbes snapshots;
  private final Instant now;
  private final Deadline deadline;
  private final ProbeRunner reads;
  private final ProbeRunner writes;
  private volatile Optional<StoredTable> probeTable = Optional.empty();
  private volatile Optional<StoredTable> scratchTable = Optional.empty();

  /**
   * Prepares a run.
   *
   * @param writable whether another version has just passed on this database, so that a full or
   *     read-only database cannot excuse an error
   */
  public CompatibilityCheck(Subject subject, boolean writable, Instant now, Deadline deadline) {
    this.now = now;
    this.deadline = deadline;
    storage = subject.storage();
    order = subject.order();
    snapshots = new SnapshotProbes(subject.snapshots(), deadline);
    int threads = Math.min(MAX_THREADS, subject.concurrency());
    reads = new ProbeRunner(threads, true, deadline);
    writes = new ProbeRunner(threads, writable, deadline);
  }

  /** Runs all parts, and the caller's own probes. Writes nothing unless the reads pass. */
  public CompatibilityResult runAll(List<Probe> further) {
    CompatibilityResult result = then(readProbeTable(), this::writeProbeTableIfAbsent);
    return then(then(result, () -> testOperations(further)), this::testCatalog);
  }

  /** Runs the parts that change no table's definition and take no snapshot permit. */
  public CompatibilityResult runReadsAndWrites() {
    return then(readProbeTable(), () -> testWrites(List.of()));
  }

  /** Reads the probe table, and passes if there is none. Writes nothing. */
  public CompatibilityResult readProbeTable() {
    return then(
        findProbeTable(), () -> hasProbeTable() ? readEntries() : CompatibilityResult.passed());
  }

  /** Returns whether this run has found or written a sealed probe table. */
  public boolean hasProbeTable() {
    return probeTable.filter(ProbeTables::isSealed).isPresent();
  }

  private CompatibilityResult findProbeTable() {
    return step(
        reads,
        "the probe table's definition",
        () -> {
          probeTable = find(ProbeTables.REFERENCE);
          probeTable
              .filter(ProbeTables::isSealed)
              .ifPresent(table ->
                  require(
                      table.document().equals(ProbeTables.SEALED)
                          && table.account().equals(SystemTables.ACCOUNT)
                          && table.name().equals(ProbeTables.REFERENCE)
                          && table.spaces().equals(creation(ProbeTables.REFERENCE).spaces()),
                      "the backend returned another definition than was written"));
        });
  }

  private CompatibilityResult readEntries() {
    return reads.run(
        new ReadProbes(new TableReader(storage, probeTable.orElseThrow().at(), deadline), order)
            .all());
  }

  /**
   * Writes the probe table, reads it back, and only then seals it. A table that is half written, or
   * that its own writer cannot read, therefore never judges another version. All servers load the
   * same entries, so any of them can complete a draft.
   */
  public CompatibilityResult writeProbeTableIfAbsent() {
    CompatibilityResult found = hasProbeTable() ? CompatibilityResult.passed() : findProbeTable();
    if (hasProbeTable() || !(found instanceof CompatibilityResult.Passed)) {
      return found;
    }
    boolean inherited = probeTable.isPresent();
    CompatibilityResult result = writeDraft();
    // The first attempt has deleted a draft that another version may have spoiled.
    return inherited && result instanceof CompatibilityResult.Failed ? writeDraft() : result;
  }

  private CompatibilityResult writeDraft() {
    CompatibilityResult loaded = step(writes, "writing the probe table", this::load);
    CompatibilityResult result =
        then(
            then(loaded, this::readEntries),
            () -> step(writes, "sealing the probe table", this::seal));
    if (result instanceof CompatibilityResult.Passed) {
      return result;
    }
    CompatibilityResult found = findProbeTable();
    if (hasProbeTable()) {
      // Another server has sealed the table, which has fenced this server's calls.
      return then(found, this::readEntries);
    } else if (result instanceof CompatibilityResult.Failed) {
      probeTable.ifPresent(this::discard);
    }
    return result;
  }

  private void load() {
    StoredTable table = create(ProbeTables.REFERENCE);
    probeTable = Optional.of(table);
    if (!hasProbeTable()) {
      storage.loadItems(table.at(), ProbeData.ITEMS, deadline);
      ProbeData.PLAIN_SPACES.forEach(
          space -> storage.load(table.at(), space, ProbeData.entries(space), deadline));
    }
  }

  private void seal() {
    if (!hasProbeTable()) {
      StoredTable draft = probeTable.orElseThrow();
      probeTable =
          Optional.of(
              storage.alter(
                  draft.id(), draft.revision(), ProbeTables.SEALED, draft.spaces(), deadline));
    }
  }

  /** Makes this version the one that later versions must agree with, on an operator's word. */
  public CompatibilityResult replaceUnreadableProbeTable() {
    if (readProbeTable() instanceof CompatibilityResult.Failed) {
      probeTable.ifPresent(this::discard);
      probeTable = Optional.empty();
    }
    return writeProbeTableIfAbsent();
  }

  /** Tests each kind of write and a snapshot, together with the caller's own probes. */
  public CompatibilityResult testOperations(List<Probe> further) {
    List<Probe> probes = new ArrayList<>(further);
    if (hasProbeTable()) {
      probes.add(new Probe("snapshots", snapshots::readProbeTable));
    }
    return testWrites(probes);
  }

  private CompatibilityResult testWrites(List<Probe> further) {
    CompatibilityResult result =
        step(reads, "finding a table", () -> scratchTable = find(ProbeTables.SCRATCH));
    boolean isNew = result instanceof CompatibilityResult.Passed && scratchTable.isEmpty();
    if (isNew) {
      result =
          step(
              writes,
              "creating a table",
              () -> scratchTable = Optional.of(create(ProbeTables.SCRATCH)));
    }
    List<Probe> probes = new ArrayList<>();
    scratchTable.ifPresent(
        table -> probes.addAll(new WriteProbes(storage, table.at(), deadline).all()));
    probes.addAll(further);
    result = result.and(writes.run(probes));
    if (isNew && result instanceof CompatibilityResult.Failed) {
      // The defect may lie in how this version creates tables.
      scratchTable.ifPresent(this::discard);
    }
    return result;
  }

  /** Starts to test the life of a table, which takes seconds on some databases. Does not block. */
  public CompletableFuture<CompatibilityResult> startCatalogTest() {
    return CompletableFuture.supplyAsync(
        this::testCatalog, task -> Threads.start("stillpoint-probe-catalog", task));
  }

  private CompatibilityResult testCatalog() {
    return step(
        writes,
        "creating, altering and deleting a table",
        new CatalogProbe(storage, snapshots, now, deadline));
  }

  private Optional<StoredTable> find(String name) {
    return storage
        .describe(ProbeTables.id(name), deadline)
        .filter(table -> table.state() == TableState.LIVE);
  }

  /** Returns the table as it is, if it exists. */
  private StoredTable create(String name) {
    return ProbeTables.requireLive(storage.create(creation(name), deadline));
  }

  private NewTable creation(String name) {
    return ProbeTables.creation(name, Set.of(ProbeData.INDEX), now);
  }

  /** Tries to delete a table, unless it has changed. */
  private void discard(StoredTable table) {
    step(writes, "deleting a table", () -> storage.delete(table.at(), deadline));
  }

  private static CompatibilityResult step(ProbeRunner runner, String name, Runnable body) {
    return runner.run(List.of(new Probe(name, body)));
  }

  private static CompatibilityResult then(
      CompatibilityResult first, Supplier<CompatibilityResult> next) {
    return first instanceof CompatibilityResult.Passed ? next.get() : first;
  }
}
