package io.stillpoint.transfer.seed;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.feature.DevelopmentInstance;
import io.stillpoint.engine.feature.TableContents;
import io.stillpoint.engine.feature.TableEditor;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.job.transfer.Range;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.job.transfer.TableSink;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TablePath;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.PolicyRequest;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableChange;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.transfer.definition.Parameters;
import io.stillpoint.transfer.files.ItemRange;
import io.stillpoint.transfer.files.ItemSource;
import io.stillpoint.transfer.files.LocalFiles;
import io.stillpoint.transfer.files.SourceCursor;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Creates the tables of a seed. A table stays CREATING until it has all its items, and becomes
 * ACTIVE together with all its settings. Methods block.
 */
record SeedLoader(
    TableLookup lookup,
    TableEditor editor,
    TableContents contents,
    TableApi tables,
    SeedJobs seedJobs,
    Jobs jobs,
    Map<String, String> parameters) {
  static final String ACCOUNT = Caller.DEFAULT_ACCOUNT;

  /** Reads and validates a whole seed, and changes nothing. */
  Seed read(List<Path> paths) {
    Seed seed = Seed.read(paths, new Parameters(lookup.region(), parameters), this::define);
    List<TableDefinition> defined = seed.tables().stream().map(this::define).toList();
    if (defined.stream().anyMatch(table -> ChangeLogSettings.of(table).hasRecovery())) {
      seedJobs.requireWritableStore();
    }
    return seed;
  }

  private TableDefinition define(CreateTable request) {
    return tables.define(ACCOUNT, request, null);
  }

  private TableDefinition define(SeedTable seed) {
    TableDefinition table = define(seed.request());
    for (TableChange change : seed.changes()) {
      table = tables.applyToNew(table, change);
    }
    return seed.streamPolicy().isEmpty()
        ? table
        : withStreamPolicy(table, seed.streamPolicy().get());
  }

  private TableDefinition withStreamPolicy(TableDefinition table, String policy) {
    String label = ChangeLogSettings.of(table).enabledStream().orElseThrow().label();
    String arn = new StreamRef(TableRef.of(lookup.region(), table), label).arn();
    try {
      return tables.applyToNew(
          table,
          PolicyRequest.fromPut(
              new Json.Obj(
                  Map.of("ResourceArn", new Json.Str(arn), "Policy", new Json.Str(policy)))));
    } catch (ServiceException e) {
      throw new AdminException("The stream of the table '" + table.name() + "': " + e.getMessage());
    }
  }

  private static TableDefinition finished(TableDefinition table) {
    return TablePath.SEED.finish(table, TablePath.SEED.begin(table, table), table.created());
  }

  /** Loads a table through an import, which any server can finish after a crash. */
  void loadAsJob(SeedTable seed, String instance) {
    TableDefinition table = define(seed);
    if (seed.items().isEmpty()) {
      editor.create(finished(table).withStatus(TableStatus.CREATING, table.created()), instance);
      return;
    }
    JobSummary job = jobs.await(seedJobs.startImport(table, seed.items(), instance), _ -> true);
    if (job.stage() != JobState.Stage.COMPLETED) {
      throw new AdminException(job.problem().orElse("The import did not complete."));
    }
  }

  /**
   * Loads a table of the development instance on this thread, which spares a reset the claims and
   * checkpoints of a job. A failure can leave the table CREATING, for the next attempt to discard.
   */
  void loadDirectly(SeedTable seed) {
    TableDefinition table = define(seed);
    editor.create(TablePath.SEED.begin(table, table), DevelopmentInstance.NAME);
    LocatedTable empty =
        lookup
            .registration(ACCOUNT, table.name(), TableData.defaultDeadline())
            .filter(row -> row.table().equals(table.id()))
            .flatMap(lookup::locate)
            .orElseThrow(() -> TableErrors.inUse(table.name(), "created"));
    fill(contents.of(empty), LocalFiles.open(seed.items(), LocalFiles.BY_NAME, table));
    editor.activate(empty, finished(table));
  }

  private static void fill(TableData target, ItemSource source) {
    TableSink sink = new TableSink(target, /* overwrites= */ false);
    try (source;
        SourceCursor cursor = new SourceCursor(source, SourceCursor.Checkpoint.START)) {
      ItemRange items = new ItemRange(cursor, target.copy().definition().key(), Range.Overlap.NONE);
      for (var batch = items.read(sink.sizer().size());
          batch != null;
          batch = items.read(sink.sizer().size())) {
        sink.write(batch.space(), batch.entries());
        // Only a later batch can repeat a key that the table has.
        sink = new TableSink(target, source.repeatsKeys());
      }
    }
    target.flush();
  }
}
