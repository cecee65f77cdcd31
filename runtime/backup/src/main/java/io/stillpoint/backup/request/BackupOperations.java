package io.stillpoint.backup.request;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.backup.catalog.BackupCatalog;
import io.stillpoint.backup.catalog.BackupCatalog.Backup;
import io.stillpoint.backup.continuous.RecoveryWindow;
import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.backup.job.BackupJob.Kind;
import io.stillpoint.backup.job.BackupQueue;
import io.stillpoint.backup.job.TablePlan;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TablePath;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.CreateBackup;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.ListBackups;
import io.stillpoint.protocol.model.ResourceArn;
import io.stillpoint.protocol.model.RestoreTableToPointInTime;
import io.stillpoint.protocol.model.RestoreTarget;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.transfer.definition.TableSchema;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements the on-demand backup operations, and provides those for imports and exports (DDB-6).
 * Thread-safe.
 */
@Component(service = BackupOperations.class)
public final class BackupOperations {
  private final BackupService service;
  private final TableApi tables;
  private final TransferOperations transfers;
  private final ContinuousBackupOperations continuous;

  @Activate
  public BackupOperations(@Reference BackupService service, @Reference TableApi tables) {
    this.service = service;
    this.tables = tables;
    continuous = new ContinuousBackupOperations(service, tables);
    transfers = new TransferOperations(service, tables, continuous);
  }

  ContinuousBackupOperations continuous() {
    return continuous;
  }

  /** Returns the operations by API name. */
  Map<String, Operation> operations() {
    Map<String, Operation> operations = new HashMap<>(transfers.operations());
    operations.putAll(
        Map.of(
            "CreateBackup",
            this::createBackup,
            "DescribeBackup",
            this::describeBackup,
            "ListBackups",
            this::listBackups,
            "DeleteBackup",
            this::deleteBackup,
            "RestoreTableFromBackup",
            this::restoreTable));
    operations.putAll(continuous.operations());
    operations.put("RestoreTableToPointInTime", this::restoreToPointInTime);
    return operations;
  }

  private Call createBackup(Caller caller, Json.Obj json) {
    CreateBackup request = CreateBackup.from(json);
    return Call.control(
        Access.table("CreateBackup", request.table()),
        context -> {
          TableDefinition table = service.findSource(request.table(), context);
          var job =
              new BackupJob.Backup(
                  service.submitter().newHeader(table),
                  request.name(),
                  /* schedule= */ null,
                  /* rate= */ null);
          service.startWriting(job);
          return writeDetails(
                  new JsonWriter().object().name("BackupDetails").object(),
                  BackupCatalog.creating(job))
              .endObject()
              .endObject()
              .toBytes();
        });
  }

  private Call describeBackup(Caller caller, Json.Obj json) {
    ResourceArn arn = ResourceArn.from(json, "Backup");
    return Call.control(
        Access.resource("DescribeBackup", arn), context -> describe(find(caller, arn)));
  }

  private Call deleteBackup(Caller caller, Json.Obj json) {
    ResourceArn arn = ResourceArn.from(json, "Backup");
    return Call.control(
        Access.resource("DeleteBackup", arn),
        context -> {
          BackupInfo backup = find(caller, arn).info();
          service.submitter().delete(backup);
          return describe(new Backup(backup, BackupCatalog.State.DELETED));
        });
  }

  private Call listBackups(Caller caller, Json.Obj json) {
    ListBackups request = ListBackups.from(json);
    Access access = Access.listing("ListBackups", request.query().table(), "/backup/*");
    Predicate<String> visible = tables.visibleTo(caller, access);
    return Call.control(
        access,
        context -> {
          List<Backup> backups =
              service.catalog().list(caller.account()).stream()
                  .filter(backup ->
                      request.includes(typeOf(backup.info()))
                          && request.query().selects(backup.info().table(), backup.info().id()))
                  .filter(backup ->
                      caller.account().equals(backup.info().table().account())
                          && visible.test(backup.info().table().name()))
                  .filter(backup ->
                      !backup.info().created().isBefore(request.earliest())
                          && backup.info().created().isBefore(request.latest()))
                  .toList();
          int limit = request.query().limit();
          JsonWriter out = new JsonWriter().object().name("BackupSummaries").array();
          backups.stream()
              .limit(limit)
              .forEach(backup ->
                  writeDetails(writeTable(out.object(), backup.info()), backup).endObject());
          return out.endArray()
              .member(
                  "LastEvaluatedBackupArn",
                  backups.size() > limit ? backups.get(limit - 1).info().arn() : null)
              .endObject()
              .toBytes();
        });
  }

  /**
   * A restore also needs the item actions on its target (Developer Guide, "Using IAM with DynamoDB
   * backup and restore").
   */
  private static List<Access> restoring(Access source, RestoreTarget target) {
    Stream<String> onTarget =
        Stream.of(
            source.action(),
            "GetItem",
            "Query",
            "Scan",
            "PutItem",
            "UpdateItem",
            "DeleteItem",
            "BatchWriteItem");
    return Stream.concat(
            Stream.of(source), onTarget.map(action -> Access.newTable(action, target.table())))
        .toList();
  }

  private Call restoreToPointInTime(Caller caller, Json.Obj json) {
    RestoreTableToPointInTime request = RestoreTableToPointInTime.from(json);
    return Call.control(
        restoring(Access.table("RestoreTableToPointInTime", request.source()), request.target()),
        context ->
            describeRestored(restore(request, continuous.forClient(request, context), null, null)));
  }

  /**
   * Starts an operator's point-in-time restore.
   *
   * @param archive the ID of the archive that an operator has chosen, or null
   * @param instance null for the configured placement
   * @param from null for the configured store
   */
  public BackupJob restore(
      RestoreTableToPointInTime request,
      @Nullable String archive,
      @Nullable String instance,
      @Nullable SourceStore from,
      CallContext context) {
    RecoveryWindow window =
        from == null
            ? continuous.forRestore(request, archive, context)
            : continuous.forRestore(request, archive, context.account(), from);
    return restore(request, window, instance, from);
  }

  private BackupJob restore(
      RestoreTableToPointInTime request,
      RecoveryWindow window,
      @Nullable String instance,
      @Nullable SourceStore from) {
    Instant time = Objects.requireNonNullElse(request.time(), window.latest());
    TablePlan plan = planRestore(window, request.target(), time);
    return startRestore(
        service
            .submitter()
            .newRestore(plan, new BackupJob.Restore.FromArchive(window.source(time)), from),
        instance);
  }

  /** Returns the archive of the configured store from which a request restores its table. */
  public RecoveryWindow findArchive(RestoreTableToPointInTime request, CallContext context) {
    return continuous.forRestore(request, null, context);
  }

  /** Defines the table that a point-in-time restore creates. */
  public TablePlan planRestore(RecoveryWindow window, RestoreTarget target, Instant time) {
    String arn = new JsonFields(tables.describe(window.table())).text("TableArn");
    return planRestore(window.table(), target, new RestoreSummary("", arn, time));
  }

  private Call restoreTable(Caller caller, Json.Obj json) {
    RestoreTarget target = RestoreTarget.from(json, "RestoreTableFromBackup");
    ResourceArn arn = ResourceArn.from(json, "Backup");
    return Call.control(
        restoring(Access.resource("RestoreTableFromBackup", arn), target),
        context -> describeRestored(restore(find(caller, arn), target, null, null)));
  }

  /**
   * Starts restoring a backup in its own account. A null instance selects the configured placement,
   * and a null source the configured store.
   */
  public BackupJob restore(
      Backup backup, RestoreTarget target, @Nullable String instance, @Nullable SourceStore from) {
    BackupInfo info = backup.info();
    // A damaged backup may have been repaired since, and the restore checks every file first.
    if (backup.state() == BackupCatalog.State.CREATING) {
      throw new ServiceException(ErrorType.BACKUP_IN_USE, "Backup is being created: " + info.arn());
    }
    var summary = new RestoreSummary(info.arn(), info.tableArn(), info.requireOrigin().time());
    TablePlan plan = planRestore(info.table(), target, summary);
    return startRestore(
        service.submitter().newRestore(plan, new BackupJob.Restore.FromBackup(info.folder()), from),
        instance);
  }

  private TablePlan planRestore(
      TableDefinition source, RestoreTarget target, RestoreSummary summary) {
    return TablePlan.of(TablePath.RESTORE, source, deriveRestored(source, target, summary));
  }

  /**
   * Defines a new table with the source's schema and the overrides, by the rules of CreateTable.
   */
  public TableDefinition deriveRestored(
      TableDefinition source, RestoreTarget target, RestoreSummary summary) {
    Json.Obj schema =
        TableSchema.withEncryption(
            tables.describe(source.withIndexes(source.maintainedIndexes(), source.nextSpace())));
    TableDefinition table = tables.define(source.account(), target.toCreateTable(schema), null);
    for (IndexDefinition index : table.indexes()) {
      // API Reference, RestoreTableFromBackup: "The indexes provided should match existing
      // secondary indexes."
      if (source
          .index(index.name())
          .filter(old ->
              old.kind() == index.kind()
                  && old.key().equals(index.key())
                  && Objects.equals(old.vector(), index.vector())
                  && old.projection().type() == index.projection().type()
                  && Set.copyOf(old.projection().nonKeyAttributes())
                      .equals(Set.copyOf(index.projection().nonKeyAttributes())))
          .isEmpty()) {
        throw ServiceException.invalidParameter(
            "Index "
                + index.name()
                + " does not match a secondary index of the source table and cannot be created during restore");
      }
    }
    return table.with(RestoreSummary.SETTING, summary);
  }

  /**
   * Creates the table of a planned restore and starts filling it. A null instance selects the
   * configured placement.
   */
  public BackupJob startRestore(BackupJob.Restore job, @Nullable String instance) {
    try {
      return service
          .submitter()
          .startLoading(
              job, tables.place(job.table().name(), instance, TableData.defaultDeadline()));
    } catch (ServiceException e) {
      throw e.type() == ErrorType.RESOURCE_IN_USE ? nameTaken(job.table(), e) : e;
    }
  }

  private ServiceException nameTaken(TableDefinition target, ServiceException failure) {
    TableInfo other =
        tables
            .findIfPresent(
                TableRef.of(target.name()),
                CallContext.forBackground(target.account(), TableData.defaultDeadline()))
            .orElse(null);
    if (other == null || other.status() != TableStatus.CREATING) {
      return new ServiceException(ErrorType.TABLE_ALREADY_EXISTS, Throwables.message(failure));
    }
    return new ServiceException(
        ErrorType.TABLE_IN_USE,
        other
            .definition()
            .setting(RestoreSummary.SETTING)
            .map(RestoreSummary::backupArn)
            .filter(arn -> !arn.isEmpty())
            .map(
                arn -> "Table: " + target.name() + " is already being restored from backup: " + arn)
            .orElse("Table is in the process of being created: " + target.name()));
  }

  /** Defines the table that an import creates. */
  public TablePlan planImport(String account, CreateTable request) {
    return transfers.planImport(account, request);
  }

  /** Returns the response of either restore operation. */
  public Bytes describeRestored(BackupJob job) {
    return new JsonWriter()
        .object()
        .members(Map.of("TableDescription", tables.describe(job.table())))
        .endObject()
        .toBytes();
  }

  private Backup find(Caller caller, ResourceArn arn) {
    return service
        .catalog()
        .find(caller.account(), arn.table().name(), arn.id())
        .filter(backup -> backup.info().arn().equals(arn.text()))
        .orElseThrow(() -> {
          // The API has no status for a failed backup, so this message is the only way to tell
          // a client why.
          String reason =
              transfers
                  .find(caller, arn, Kind.BACKUP)
                  .map(BackupQueue.Entry::report)
                  .map(report -> report.stopReason().orElse(report.problem()))
                  .filter(Problem::exists)
                  .map(problem -> ". The backup failed: " + problem.clientText())
                  .orElse("");
          return new ServiceException(
              ErrorType.BACKUP_NOT_FOUND, "Backup not found: " + arn.text() + reason);
        });
  }

  private Bytes describe(Backup backup) {
    BackupInfo info = backup.info();
    Json.Obj description = tables.describe(info.table());
    Json.Obj schema = TableSchema.of(description);
    JsonWriter out = new JsonWriter().object().name("BackupDescription").object();
    writeDetails(out.name("BackupDetails").object(), backup).endObject();
    writeTable(out.name("SourceTableDetails").object(), info)
        .member("TableSizeBytes", info.bytes())
        .member("ItemCount", info.items())
        .time("TableCreationDateTime", info.table().created())
        .members(
            TableSchema.pick(
                schema, "KeySchema", "BillingMode", "ProvisionedThroughput", "OnDemandThroughput"))
        .endObject();
    out.name("SourceTableFeatureDetails")
        .object()
        .members(
            TableSchema.pick(
                schema, "LocalSecondaryIndexes", "GlobalSecondaryIndexes", "VectorIndexes"))
        .members(TableSchema.pick(description, "SSEDescription"));
    if (description.get("StreamSpecification") != null) {
      out.members(Map.of("StreamDescription", description.get("StreamSpecification")));
    }
    info.table()
        .setting(TimeToLive.SETTING)
        .ifPresent(ttl ->
            out.name("TimeToLiveDescription")
                .object()
                .member("TimeToLiveStatus", "ENABLED")
                .member("AttributeName", ttl.attribute())
                .endObject());
    return out.endObject().endObject().endObject().toBytes();
  }

  private static String typeOf(BackupInfo info) {
    return info.isSystem() ? "SYSTEM" : "USER";
  }

  private static JsonWriter writeTable(JsonWriter out, BackupInfo info) {
    return out.member("TableName", info.table().name())
        .member("TableId", info.table().id().toString())
        .member("TableArn", info.tableArn());
  }

  /** Consistency is Stillpoint's own member, which SDKs ignore. */
  private static JsonWriter writeDetails(JsonWriter out, Backup backup) {
    BackupInfo info = backup.info();
    return out.member("BackupArn", info.arn())
        .member("BackupName", info.name())
        .member("BackupSizeBytes", info.bytes())
        .member("BackupStatus", backup.state().name())
        .member("BackupType", typeOf(info))
        .time("BackupExpiryDateTime", info.expiry())
        .time("BackupCreationDateTime", info.created())
        .member("Consistency", info.origin() == null ? null : info.origin().consistency().name());
  }
}
