package io.stillpoint.migration;

import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.TablePathsFixture;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.feature.TableEditor;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.AttachedPolicy;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableAdoption;
import io.stillpoint.format.table.TableAttribute;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableHistory;
import io.stillpoint.format.table.TableLineage;
import io.stillpoint.format.table.TableMigration;
import io.stillpoint.format.table.TableTags;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.migration.admin.Migrations;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Takes tables with every attribute through every path. The test finds the attributes by
 * reflection, and does not read what {@link TableAttribute} declares about them. See
 * docs/internals/table-attributes.md.
 */
@Tag("BKP-4")
@Tag("BKP-8")
@Tag("BKP-10")
class TableAttributesTest extends TablePathsFixture {
  /**
   * What the new table has: the source's value ("kept"), that value only after the load ("late"),
   * another value ("new"), or the default ("-"). "pitr" is a point-in-time restore, and "reset" a
   * seed without a job. A resource policy is new if its revision is.
   */
  private static final String EXPECTED =
      """
      attribute                      restore pitr recovery import seed reset migration
      adoption                       -       -    -        -      -    -     -
      beforeUpdate                   -       -    -        -      -    -     -
      billingMode                    kept    kept kept     kept   kept kept  kept
      changeLog.recoveryDays         -       -    late     -      late kept  late
      changeLog.streams.policy       -       -    late     -      new  new   -
      changeLog.streams.shards       -       -    late     new    new  new   new
      changeLog.streams.tags         -       -    late     -      -    -     -
      changeLog.streams.viewType     -       -    late     late   late kept  late
      classRequested                 kept    kept kept     kept   kept kept  kept
      deletionProtection             -       -    late     late   late kept  late
      encryption                     kept    kept kept     kept   kept kept  kept
      history                        -       -    -        -      -    -     -
      indexes.key                    kept    kept kept     kept   kept kept  kept
      indexes.kind                   kept    kept kept     kept   kept kept  kept
      indexes.name                   kept    kept kept     kept   kept kept  kept
      indexes.projection             kept    kept kept     kept   kept kept  kept
      indexes.throughput.onDemand    kept    kept kept     kept   kept kept  kept
      indexes.throughput.provisioned kept    kept kept     kept   kept kept  kept
      indexes.throughput.warm        -       -    late     kept   kept kept  kept
      indexes.vector                 kept    kept kept     kept   kept kept  kept
      key                            kept    kept kept     kept   kept kept  kept
      lineage                        -       -    -        -      -    -     -
      migration                      -       -    -        -      -    -     -
      pausedTtl                      -       -    new      -      -    -     -
      recoveredFrom                  -       -    new      -      -    -     -
      resourcePolicy                 -       -    kept     new    new  new   -
      restore                        new     new  new      -      -    -     -
      tableClass                     kept    kept kept     kept   kept kept  kept
      tags                           -       -    late     late   kept kept  kept
      throughput.onDemand            kept    kept kept     kept   kept kept  kept
      throughput.provisioned         kept    kept kept     kept   kept kept  kept
      throughput.warm                -       -    late     kept   kept kept  kept
      ttl                            -       -    -        -      kept kept  kept
      """;

  /** The identity of a table and the state of its operations, which are no attributes. */
  private static final Set<String> NO_ATTRIBUTES =
      Set.of(
          ("id account name created status dueAt nextSpace swap settings indexes.space"
                  + " indexes.status indexes.backfilling changeLog.recoveryId changeLog.floor"
                  + " changeLog.pins changeLog.streams.id changeLog.streams.disabledAt")
              .split(" "));

  /** The records whose components count one by one. */
  private static final Set<Class<?>> GROUPS =
      Set.of(Throughput.class, IndexDefinition.class, StreamDefinition.class);

  private static final Set<Object> UNSET = Set.of(Throughput.Units.UNSET, TableTags.NONE);

  /** The members of a CreateTable request. The billing modes exclude each other. */
  private static final Map<String, String> SAMPLES =
      Map.of(
          "Provisioned",
          sample(
              "PROVISIONED",
              "'ProvisionedThroughput':{'ReadCapacityUnits':7,'WriteCapacityUnits':8}"),
          "OnDemand",
          sample("PAY_PER_REQUEST", "'OnDemandThroughput':{'MaxReadRequestUnits':9}")
              + ",'VectorIndexes':[{'IndexName':'near','VectorAttribute':{'AttributeName':'e'},'Dimensions':1,"
              + "'DistanceFunction':'EUCLIDEAN','Projection':{'ProjectionType':'ALL'}}]");

  private static final String TTL =
      "'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'t'}";
  private static final String RECOVERY =
      "'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true,'RecoveryPeriodInDays':3}";

  private static final String POLICY =
      "{'Statement':[{'Effect':'Deny','Principal':'*','Action':'dynamodb:InjectError','Resource':'*'}]}";

  private static String sample(String billingMode, String capacity) {
    return """
    'BillingMode':'%s', %s, %s,
    'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'},
      {'AttributeName':'r','AttributeType':'N'},{'AttributeName':'g','AttributeType':'S'}],
    'KeySchema':[{'AttributeName':'k','KeyType':'HASH'},{'AttributeName':'r','KeyType':'RANGE'}],
    'LocalSecondaryIndexes':[{'IndexName':'local','Projection':{'ProjectionType':'KEYS_ONLY'},
      'KeySchema':[{'AttributeName':'k','KeyType':'HASH'},{'AttributeName':'g','KeyType':'RANGE'}]}],
    'GlobalSecondaryIndexes':[{'IndexName':'global', %2$s, %3$s,
      'KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],
      'Projection':{'ProjectionType':'INCLUDE','NonKeyAttributes':['v']}}],
    'TableClass':'STANDARD_INFREQUENT_ACCESS',
    'SSESpecification':{'Enabled':true,'SSEType':'KMS','KMSMasterKeyId':'sample'},
    'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'OLD_IMAGE'},
    'Tags':[{'Key':'team','Value':'shop'}],
    'DeletionProtectionEnabled':true,
    'ResourcePolicy':'%4$s'
    """
        .formatted(
            billingMode,
            capacity,
            "'WarmThroughput':{'ReadUnitsPerSecond':20000,'WriteUnitsPerSecond':5000}",
            POLICY.replace("'", "\\'"));
  }

  /** Sets what no request of the sample can. */
  private static TableDefinition withInternalAttributes(TableDefinition table) {
    StreamDefinition stream = ChangeLogSettings.of(table).enabledStream().orElseThrow();
    StreamDefinition unusual =
        new StreamDefinition(
            stream.id(),
            stream.viewType(),
            null,
            stream.shards() + 1,
            new TableTags(Map.of("a", "b")),
            new AttachedPolicy(POLICY.replace('\'', '"'), 1));
    return table
        .withSwap(null, new TableLineage(0, 1, true))
        .with(ChangeLogSettings.SETTING, ChangeLogSettings.of(table).with(unusual))
        .with(RestoreSummary.SETTING, new RestoreSummary("", "arn", Instant.EPOCH))
        .with(RestoreSummary.ORIGIN, TableId.random())
        .with(RestoreSummary.PAUSED_TTL, "earlier")
        .with(TableAdoption.SETTING, new TableAdoption(1))
        .with(TableHistory.SETTING, new TableHistory(1, 1, Map.of()))
        .with(TableHistory.BEFORE_UPDATE, table)
        .with(
            TableMigration.SETTING,
            new TableMigration("http://a", "http://a", "r", "", "", "a", 0, "", true));
  }

  /** By attribute and path, what has become of the samples' values. */
  private final Map<String, Map<String, Set<String>>> outcomes = new TreeMap<>();

  private Map<String, List<?>> defaults;

  @Test
  void survivesWhereExpected() throws IOException {
    create(
        "Plain",
        "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],"
            + "'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'}]");
    defaults = attributesOf(definition("Plain"));
    Map<String, TableDefinition> sources = new HashMap<>();
    for (String name : SAMPLES.keySet()) {
      String members = SAMPLES.get(name);
      String streamPolicy = "'OLD_IMAGE','ResourcePolicy':{'PolicyDocument':" + POLICY + "}";
      String seed = String.join(",", members.replace("'OLD_IMAGE'", streamPolicy), TTL, RECOVERY);
      TableDefinition source = createSample(name, members);
      sources.put(name, source);
      observe("restore", source, restore(name, name + "Restore"));
      observe("pitr", source, restoreToTime(name, name + "Pitr"));
      observe("import", source, importTable(members, name + "Import"));
      observe("seed", source, seed(seed, name + "Seed"));
      observe("reset", source, reset(seed, name + "Reset"));
      observe("migration", source, migrate(name, name + "Migration"));
    }
    recoverFromLoss();
    sources.forEach((name, source) -> observe("recovery", source, arrival(name)));

    assertEquals(
        List.of(),
        defaults.keySet().stream().filter(name -> !outcomes.containsKey(name)).toList(),
        "No sample sets these attributes");
    List<String> paths =
        Stream.of(EXPECTED.lines().findFirst().orElseThrow().split(" +")).skip(1).toList();
    List<String> rows = new ArrayList<>();
    outcomes.forEach((name, byPath) ->
        rows.add(
            paths.stream()
                .map(path -> String.join("/", byPath.get(path)))
                .collect(Collectors.joining(" ", name + " ", ""))));
    List<String> expected = EXPECTED.lines().skip(1).map(row -> row.replaceAll(" +", " ")).toList();
    assertEquals(without(expected, rows), without(rows, expected), "These rows differ");
  }

  private static List<String> without(List<String> rows, List<String> others) {
    return rows.stream().filter(row -> !others.contains(row)).toList();
  }

  private void observe(String path, TableDefinition source, Arrival arrival) {
    Map<String, List<?>> loading = attributesOf(arrival.loading());
    Map<String, List<?>> loaded = attributesOf(arrival.loaded());
    attributesOf(source)
        .forEach((name, value) -> {
          if (value.equals(defaults.get(name))) {
            return;
          }
          String outcome;
          if (loaded.get(name).equals(value)) {
            outcome = loading.get(name).equals(value) ? "kept" : "late";
          } else {
            outcome = loaded.get(name).equals(defaults.get(name)) ? "-" : "new";
          }
          outcomes
              .computeIfAbsent(name, key -> new HashMap<>())
              .computeIfAbsent(path, key -> new TreeSet<>())
              .add(outcome);
        });
  }

  /** Returns the values of each attribute. An attribute of indexes has one for each index. */
  private static Map<String, List<?>> attributesOf(TableDefinition table) {
    Map<String, List<?>> attributes = new TreeMap<>();
    addComponents("", TableDefinition.class, List.of(table), attributes);
    var settings =
        (AttributeValue.M) CanonicalJson.decodeItem(TableDocument.encode(table)).get("settings");
    Stream.of(TableAttribute.values())
        .flatMap(attribute -> attribute.storedName().stream())
        .forEach(
            name -> attributes.put(name, Stream.ofNullable(settings.values().get(name)).toList()));
    attributes.remove("changeLog");
    addComponents(
        "changeLog.", ChangeLogSettings.class, List.of(ChangeLogSettings.of(table)), attributes);
    attributes.keySet().removeAll(NO_ATTRIBUTES);
    return attributes;
  }

  private static void addComponents(
      String prefix, Class<?> type, List<?> records, Map<String, List<?>> attributes) {
    for (RecordComponent component : type.getRecordComponents()) {
      List<?> values =
          records.stream()
              .map(record -> ReflectionSupport.invokeMethod(component.getAccessor(), record))
              .flatMap(
                  value -> value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
              .filter(value -> !UNSET.contains(value))
              .toList();
      Class<?> element =
          component.getType() == List.class
              ? (Class<?>)
                  ((ParameterizedType) component.getGenericType()).getActualTypeArguments()[0]
              : component.getType();
      if (GROUPS.contains(element)) {
        addComponents(prefix + component.getName() + ".", element, values, attributes);
      } else {
        attributes.put(prefix + component.getName(), values);
      }
    }
  }

  private void create(String name, String members) {
    send("CreateTable", name, members);
    engine().awaitStatus(name, "ACTIVE");
  }

  private void send(String operation, String table, String members) {
    client().ok(operation, "{'TableName':'" + table + "'," + members + "}");
  }

  private TableDefinition createSample(String name, String members) {
    create(name, members);
    send("UpdateTimeToLive", name, TTL);
    send("UpdateContinuousBackups", name, RECOVERY);
    engine()
        .clock
        .advanceUntil(
            "TTL is enabled",
            () -> !definition(name).setting(TimeToLive.SETTING).orElseThrow().backfilling());
    TableLookup lookup = engine().get(TableLookup.class);
    TableEditor editor = engine().get(TableEditor.class);
    LocatedTable table =
        lookup
            .registration(ACCOUNT, name, TestEngine.deadline())
            .flatMap(lookup::locate)
            .orElseThrow();
    editor.announce(
        editor.alter(table, withInternalAttributes(table.definition()), TestEngine.deadline()));
    return definition(name);
  }

  /** The server migrates from itself. */
  private Arrival migrate(String table, String target) {
    TestEngine engine = engine();
    FaultProxy source = new FaultProxy(client(), engine.clock::instant);

    try (MigrationService migrations =
        TestMigrations.start(engine, source, signer(), Duration.ofMinutes(1))) {
      engine.operations.listeners().set(List.of(new MigrationFeature(migrations)));
      var request =
          new Migrations.Request(
              ACCOUNT, List.of(table), target, "", "http://source", "", "", "", "", 0, "");
      assertEquals(Optional.empty(), migrations.start(request).get(0).blocker());

      awaitState(migrations, target, Migrations.State.FOLLOWING);
      TableDefinition copy = definition(target);
      migrations.finish(ACCOUNT, target, 1, /* trustStream= */ false);
      awaitState(migrations, target, Migrations.State.FINISHED);
      return new Arrival(copy, definition(target));
    } finally {
      engine.operations.listeners().set(List.of());
    }
  }

  private void awaitState(Migrations migrations, String table, Migrations.State state) {
    await(
        () -> state + ": " + migrations.find(ACCOUNT, table),
        () -> {
          engine().clock.advance(Duration.ofMillis(10));
          return migrations.find(ACCOUNT, table).state() == state;
        });
  }
}
