package io.stillpoint.backup.request;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.backup.job.BackupJob.ClientToken;
import io.stillpoint.backup.job.BackupJob.Kind;
import io.stillpoint.backup.job.BackupQueue.Entry;
import io.stillpoint.backup.job.TablePlan;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.engine.job.JobReport.Outcome;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TablePath;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.ExportTable;
import io.stillpoint.protocol.model.ImportFormat;
import io.stillpoint.protocol.model.ImportTable;
import io.stillpoint.protocol.model.ResourceArn;
import io.stillpoint.protocol.model.ResourceQuery;
import io.stillpoint.transfer.definition.TableSchema;
import io.stillpoint.transfer.files.AmazonManifests;
import io.stillpoint.transfer.files.Digests;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements ImportTable, ExportTableToPointInTime and their Describe and List operations.
 * Thread-safe.
 */
final class TransferOperations {
  /** API Reference, ImportTable: "A client token is valid for 8 hours". */
  private static final Duration TOKEN_LIFETIME = Duration.ofHours(8);

  private static final int MAX_PAGE = 25;

  /** Some SDKs enforce this minimum length of a ListImports token. */
  private static final int NEXT_TOKEN_LENGTH = 112;

  private final BackupService service;
  private final TableApi tables;
  private final ContinuousBackupOperations continuous;
  private final Set<String> tokensInFlight = ConcurrentHashMap.newKeySet();

  TransferOperations(
      BackupService service, TableApi tables, ContinuousBackupOperations continuous) {
    this.continuous = continuous;
    this.service = service;
    this.tables = tables;
  }

  Map<String, Operation> operations() {
    return Map.of(
        "ExportTableToPointInTime",
        this::exportTable,
        "ImportTable",
        this::importTable,
        "DescribeExport",
        describing(Kind.EXPORT, "Export", TransferOperations::exportNotFound),
        "DescribeImport",
        describing(Kind.IMPORT, "Import", TransferOperations::importNotFound),
        "ListExports",
        listing(Kind.EXPORT, "ListExports", "MaxResults", "ExportSummaries"),
        "ListImports",
        listing(Kind.IMPORT, "ListImports", "PageSize", "ImportSummaryList"));
  }

  private Call exportTable(Caller caller, Json.Obj json) {
    ExportTable request = ExportTable.from(json);
    return Call.control(
        Access.table("ExportTableToPointInTime", request.table()),
        context -> {
          TableDefinition table = service.findSource(request.table(), context);
          var job =
              new BackupJob.Export(
                  service.submitter().newHeader(table),
                  new BackupJob.Bucket(request.bucket(), request.prefix()),
                  request.format(),
                  past(table, request.time()),
                  service.deployment(),
                  token(request.token(), json));
          return describe(
              startOnce(job, ErrorType.EXPORT_CONFLICT, () -> service.startWriting(job)));
        });
  }

  private BackupJob.Export.@Nullable Past past(TableDefinition table, @Nullable Instant time) {
    if (time == null) {
      return null;
    }
    return new BackupJob.Export.Past(
        time, continuous.forExport(table, time).map(window -> window.source(time)).orElse(null));
  }

  private static @Nullable ClientToken token(@Nullable String text, Json.Obj request) {
    if (text == null) {
      return null;
    }
    Bytes canonical = new JsonWriter().members(new TreeMap<>(request.members())).toBytes();
    return new ClientToken(text, Digests.sha256(canonical));
  }

  private Call importTable(Caller caller, Json.Obj json) {
    ImportTable request = ImportTable.from(json);
    List<Access> accesses = new ArrayList<>(Access.creation("ImportTable", request.table()));
    // In AWS, S3's permissions protect the bucket. Here it may hold an export of any table.
    accesses.add(Access.allTables("Scan"));
    return Call.control(
        accesses,
        context -> {
          BackupJob.Import job =
              service
                  .submitter()
                  .newImport(
                      planImport(caller.account(), request.table()),
                      new BackupJob.Bucket(request.bucket(), request.prefix()),
                      request.format(),
                      token(request.token(), json));
          String instance = tables.place(job.table().name(), null, context.deadline());
          return describe(
              startOnce(
                  job,
                  ErrorType.IMPORT_CONFLICT,
                  () -> service.submitter().startLoading(job, instance)));
        });
  }

  TablePlan planImport(String account, CreateTable request) {
    TableDefinition table = tables.define(account, request, null);
    return TablePlan.of(TablePath.IMPORT, table, table);
  }

  /** Starts a job, or returns the job that an earlier request with the same token started. */
  private Entry startOnce(BackupJob.Transfer job, ErrorType conflict, Supplier<BackupJob> start) {
    ClientToken token = job.token();
    if (token == null) {
      return service.jobs().asSubmitted(start.get());
    }
    String account = job.table().account();
    if (!tokensInFlight.add(account + token.text())) {
      throw new ServiceException(
          ErrorType.SERVICE_UNAVAILABLE,
          "A request with this ClientToken is in progress. Send the request again.");
    }
    try {
      Entry started =
          service.jobs().all().stream()
              .filter(other ->
                  other.job().kind() == job.kind()
                      && other.job().table().account().equals(account)
                      && token.text().equals(tokenText(other.job())))
              .filter(other -> !other.report().endedBefore(service.now().minus(TOKEN_LIFETIME)))
              .findAny()
              .orElseGet(() -> service.jobs().asSubmitted(start.get()));
      if (!(started.job() instanceof BackupJob.Transfer first && token.equals(first.token()))) {
        throw new ServiceException(
            conflict,
            (job.kind() == Kind.EXPORT ? "Export" : "Import")
                + " conflict: Duplicate request detected with conflicting parameters");
      }
      return started;
    } finally {
      tokensInFlight.remove(account + token.text());
    }
  }

  private static @Nullable String tokenText(BackupJob job) {
    return job instanceof BackupJob.Transfer transfer && transfer.token() != null
        ? transfer.token().text()
        : null;
  }

  /** Finds a job of the caller's account whose ARN matches in every part. */
  Optional<Entry> find(Caller caller, ResourceArn arn, Kind kind) {
    return service
        .jobs()
        .find(arn.id())
        .filter(entry ->
            entry.job().kind() == kind
                && !(entry.job() instanceof BackupJob.StagedExport)
                && entry.job().table().account().equals(caller.account())
                && entry.job().arn().equals(arn.text()));
  }

  private Operation describing(
      Kind kind, String noun, Function<String, ServiceException> notFound) {
    return (caller, json) -> {
      ResourceArn arn = ResourceArn.from(json, noun);
      return Call.control(
          Access.resource("Describe" + noun, arn),
          context ->
              describe(find(caller, arn, kind).orElseThrow(() -> notFound.apply(arn.text()))));
    };
  }

  /** DynamoDB's message repeats itself. */
  private static ServiceException exportNotFound(String arn) {
    return new ServiceException(
        ErrorType.EXPORT_NOT_FOUND, "Export not found: Export not found: " + arn);
  }

  private static ServiceException importNotFound(String arn) {
    return new ServiceException(
        ErrorType.IMPORT_NOT_FOUND, "Import not found: Import with arn: " + arn + " doesn't exist");
  }

  private Operation listing(Kind kind, String action, String limitMember, String resultMember) {
    return (caller, json) -> {
      ResourceQuery query =
          ResourceQuery.from(json, "TableArn", limitMember, MAX_PAGE, "NextToken");
      Access access = Access.listing(action, query.table(), "");
      Predicate<String> visible = tables.visibleTo(caller, access);
      return Call.control(
          access,
          context -> {
            Predicate<BackupJob> listed =
                job ->
                    job.kind() == kind
                        && job instanceof BackupJob.Transfer transfer
                        && transfer.usesBucket()
                        && caller.account().equals(job.table().account())
                        && visible.test(job.table().name())
                        && query.selectsBackward(job.table(), job.id());
            List<Entry> jobs =
                service.jobs().all().stream()
                    .filter(entry -> listed.test(entry.job()))
                    .sorted(
                        Comparator.comparing(entry -> entry.job().id(), Comparator.reverseOrder()))
                    .toList();
            JsonWriter out = new JsonWriter().object().name(resultMember).array();
            jobs.stream()
                .limit(query.limit())
                .forEach(job -> writeSummary(out.object(), job).endObject());
            return out.endArray()
                .member(
                    "NextToken",
                    jobs.size() > query.limit()
                        ? "0".repeat(NEXT_TOKEN_LENGTH)
                            + "/"
                            + jobs.get(query.limit() - 1).job().id()
                        : null)
                .endObject()
                .toBytes();
          });
    };
  }

  private static JsonWriter writeSummary(JsonWriter out, Entry entry) {
    BackupJob job = entry.job();
    JobReport report = entry.report();
    String state =
        switch (report.outcome().map(Outcome::stage).orElse(Stage.RUNNING)) {
          case QUEUED, RUNNING, CONTINUOUS, HALTED -> "IN_PROGRESS";
          case COMPLETED -> "COMPLETED";
          case FAILED -> "FAILED";
          case CANCELED -> job.kind() == Kind.IMPORT ? "CANCELLED" : "FAILED";
        };
    out.member("TableArn", job.tableArn())
        .time("StartTime", job.requested())
        .time("EndTime", report.outcome().map(Outcome::time).orElse(null));
    if (!(job instanceof BackupJob.Import load)) {
      return out.member("ExportArn", job.arn())
          .member("ExportStatus", state)
          .member("ExportType", "FULL_EXPORT");
    }
    out.name("S3BucketSource").object();
    if (load.source() instanceof BackupJob.Bucket bucket) {
      out.member("S3Bucket", bucket.name()).member("S3KeyPrefix", bucket.prefix());
    }
    out.endObject();
    return ImportFormat.decode(load.format())
        .write(out)
        .member("ImportArn", job.arn())
        .member("ImportStatus", state);
  }

  private Bytes describe(Entry entry) {
    JsonWriter out = new JsonWriter().object();
    if (entry.job() instanceof BackupJob.Export export) {
      writeExport(out.name("ExportDescription").object(), export, entry);
    } else {
      writeImport(out.name("ImportTableDescription").object(), entry);
    }
    return out.endObject().endObject().toBytes();
  }

  private static void writeExport(JsonWriter out, BackupJob.Export job, Entry entry) {
    JobReport report = entry.report();
    writeCommonMembers(out, entry, "ExportFailed");
    out.member("S3Bucket", job.bucket().name())
        .member("S3Prefix", job.bucket().prefix())
        .member("ExportFormat", job.format().name())
        .time("ExportTime", entry.exportTime());
    if (report.endedAs(Stage.COMPLETED)) {
      out.member("ExportManifest", job.folder() + AmazonManifests.SUMMARY)
          .member("ItemCount", report.progress().done())
          .member("BilledSizeBytes", report.bytes());
    }
  }

  private void writeImport(JsonWriter out, Entry entry) {
    BackupJob job = entry.job();
    JobReport report = entry.report();
    long errors = entry.importErrors();
    // An import that skipped invalid items fails, but keeps its table. Other failures leave none.
    boolean skippedItems = report.problem().code() == Problem.Code.INVALID_ITEMS;
    boolean leftNoTable = hasFailed(report) && !skippedItems;
    writeCommonMembers(out, entry, skippedItems ? "ItemValidationError" : "ImportFailed");
    out.members(
            Map.of(
                "TableCreationParameters",
                TableSchema.withEncryption(tables.describe(job.table()))))
        .member("ProcessedItemCount", report.progress().done() + errors)
        .member("ProcessedSizeBytes", report.bytes())
        .member("ImportedItemCount", leftNoTable ? 0 : report.progress().done())
        .member("ErrorCount", errors);
  }

  /** Writes what both descriptions begin with. The code appears only if the job has failed. */
  private static void writeCommonMembers(JsonWriter out, Entry entry, String failureCode) {
    BackupJob job = entry.job();
    JobReport report = entry.report();
    writeSummary(out, entry)
        .member("TableId", job.table().id().toString())
        .member("ClientToken", tokenText(job));
    if (hasFailed(report)) {
      out.member("FailureCode", failureCode)
          .member("FailureMessage", report.problem().clientText());
    }
  }

  /** A canceled job counts as failed. */
  private static boolean hasFailed(JobReport report) {
    return report.hasEnded() && !report.endedAs(Stage.COMPLETED);
  }
}
