package io.stillpoint.migration;

import static io.stillpoint.migration.SourceTable.number;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableMigration;
import io.stillpoint.migration.admin.Migrations.Plan;
import io.stillpoint.migration.admin.Migrations.Request;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.json.JsonFields;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks a request, and tries each kind of call that its migration would make. Changes nothing. */
record MigrationPlanner(MigrationContext context, Request request) {
  private static final String ENDPOINT =
      "https?://([A-Za-z0-9.-]+|\\[[\\p{XDigit}:]+])(:\\d{1,5})?/?";
  private static final Pattern AMAZON =
      Pattern.compile(
          "(https://)(dynamodb\\.([a-z0-9-]+)\\.(amazonaws\\.com(?:\\.cn)?|api\\.aws))");
  private static final int SAMPLE_ITEMS = 1_000;

  /** The size that one read capacity unit covers in a consistent scan. */
  private static final int UNIT_BYTES = 4_096;

  /** A plan, with the table to create unless it is blocked. */
  record Planned(Plan plan, @Nullable TableDefinition copy) {}

  List<Planned> plan() {
    require(request.account().matches("\\d{12}"), "An account ID has 12 digits.");
    require(
        request.endpoint().matches(ENDPOINT)
            && request.streamsEndpoint().matches("(" + ENDPOINT + ")?"),
        "An endpoint is a URL without a path, such as https://dynamodb.eu-west-1.amazonaws.com or http://10.0.0.5:8000.");
    require(request.region().matches("[\\w-]*"), "--region takes a code such as eu-west-1.");
    require(
        request.accessKey().isEmpty() == request.secretKey().isEmpty(),
        "Give both --access-key and --secret-key, or neither.");
    require(
        request.secretKey().matches("((file|env):.+)?"),
        "--secret-key must be a reference, not the secret itself: use file:PATH or env:NAME.");
    require(
        request.tables().size() == 1 || (request.newName() + request.export()).isEmpty(),
        "--as and --export apply to a single table.");
    require(
        request.export().matches("(/.+)?"),
        "--export needs an absolute path, because the server reads the folder.");
    return request.tables().stream().distinct().map(this::plan).toList();
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new AdminException(message);
    }
  }

  private TableMigration migration(String table) {
    String endpoint = request.endpoint().replaceFirst("/$", "");
    Matcher amazon = AMAZON.matcher(endpoint);
    String streams = endpoint;
    String region = "us-east-1";
    if (amazon.matches()) {
      streams =
          amazon.group(1)
              + (amazon.group(4).equals("api.aws") ? "streams-" : "streams.")
              + amazon.group(2);
      region = amazon.group(3);
      require(
          request.region().isEmpty() || request.region().equals(region),
          "--from is in " + region + ", but --region is " + request.region() + ".");
    }
    return new TableMigration(
        endpoint,
        request.streamsEndpoint().isEmpty() ? streams : request.streamsEndpoint(),
        request.region().isEmpty() ? region : request.region(),
        request.accessKey(),
        request.secretKey(),
        table,
        request.rate(),
        request.export().isEmpty() ? "" : Path.of(request.export()).normalize().toString());
  }

  private Planned plan(String table) {
    String name = request.newName().isEmpty() ? table : request.newName();
    try {
      Deadline deadline = TableData.defaultDeadline();
      require(
          context.tables().registry().find(request.account(), name, deadline).isEmpty(),
          "A table with this name already exists here. If migration:status lists it, it is the copy. Otherwise delete it, or choose another name with --as.");
      String instance =
          context
              .operations()
              .place(name, request.instance().isEmpty() ? null : request.instance(), deadline);
      SourceTable source = new SourceTable(context.transport(), migration(table));
      SourceSettings settings =
          new SourceSettings(
              source,
              context.operations(),
              request.account(),
              name,
              context.now().truncatedTo(ChronoUnit.MILLIS));
      try {
        checkStream(source, settings);
      } catch (SourceException e) {
        // The operator can weigh the estimate before changing the source to enable its stream.
        return new Planned(estimate(source, settings, instance, Throwables.message(e)), null);
      }
      return new Planned(estimate(source, settings, instance, ""), settings.toCopy());
    } catch (AdminException | SourceException | ServiceException | BackupException e) {
      return blocked(name, Throwables.message(e));
    } catch (IllegalArgumentException e) {
      return blocked(name, "The source does not answer as DynamoDB does: " + e.getMessage() + ".");
    }
  }

  private static Planned blocked(String table, String reason) {
    return new Planned(new Plan(table, "", 0, 0, 0, Duration.ZERO, List.of(), reason), null);
  }

  private void checkStream(SourceTable source, SourceSettings settings) {
    String arn = source.requireStream(settings.description);
    Map<String, JsonFields> shards = new LinkedHashMap<>();
    Instant created = StreamFollower.listShards(source, arn, shards);
    shards.keySet().stream()
        .reduce((earlier, later) -> later)
        .ifPresent(
            id ->
                new Shard(id, "", Shard.Status.UNANCHORED, created, created)
                    .poll(source, arn, context.now(), key -> {}));
    if (!request.export().isEmpty()) {
      ExportFolder export = new ExportFolder(source.migration().export());
      export.requireCovered(settings.description, created, context.now());
      export.open(settings.definition).close();
    }
  }

  private Plan estimate(
      SourceTable source, SourceSettings settings, String instance, String blocker) {
    KeySchema schema = settings.definition.key();
    Map<String, AttributeValue> anyKey = new HashMap<>();
    for (var key : schema.attributes()) {
      anyKey.put(
          key.name(),
          switch (key.type()) {
            case N -> AttributeValue.n(0);
            case B -> AttributeValue.b(Bytes.utf8("0"));
            default -> AttributeValue.s("0");
          });
    }
    source.get(schema, List.of(ItemEntry.key(schema, anyKey)), items -> {});
    long start = context.backends().clock().nanoTime();
    SourceTable.ScanPage page =
        source.scan(
            schema,
            0,
            null,
            request.rate() == 0 ? SAMPLE_ITEMS : (int) Math.min(SAMPLE_ITEMS, request.rate()));
    double seconds = (context.backends().clock().nanoTime() - start) / 1e9;
    SpaceSize sample = SpaceSize.of(page.items());
    // DynamoDB updates its statistics only every six hours.
    long items = Math.max(number(settings.description, "ItemCount"), sample.entries());
    long bytes = Math.max(number(settings.description, "TableSizeBytes"), sample.bytes());
    double rate = SourceTable.SEGMENTS * Math.max(1, sample.entries()) / seconds;
    rate = request.rate() == 0 ? rate : Math.min(rate, (double) request.rate());
    return new Plan(
        settings.definition.name(),
        instance,
        items,
        bytes,
        (bytes + UNIT_BYTES - 1) / UNIT_BYTES,
        Duration.ofSeconds((long) Math.ceil(items / rate)),
        List.copyOf(settings.notes),
        blocker);
  }
}
