package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.WriteNotices;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.item.evaluation.ItemEvaluator;
import io.stillpoint.engine.item.read.KeyReadLimiter;
import io.stillpoint.engine.item.read.RangeReader;
import io.stillpoint.engine.item.read.SearchSpec;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.entry.VectorEntry;
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Stages;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the rules of vector indexes, and their part in backups and other table features. */
@Tag("DDB-13")
@Tag("ci")
class VectorIndexTest extends VerifyFixture {
  private static final String SCHEMA =
      "'SearchSchema':[{'AttributeName':'f','SearchSchemaElementType':'INLINE_FILTER'},{'AttributeName':'g','SearchSchemaElementType':'HASH'}],";
  private static final String INDEXES =
      String.join(
          ",",
          index("cos", "COSINE", "ALL", ""),
          index("euc", "EUCLIDEAN", "KEYS_ONLY", SCHEMA),
          index("dot", "DOT_PRODUCT", "KEYS_ONLY", ""));
  private static final String DEFINITIONS =
      ",{'AttributeName':'f','AttributeType':'N'},{'AttributeName':'g','AttributeType':'S'}";
  private static final String IN_A =
      ",'SearchConditionExpression':'g = :g','ExpressionAttributeValues':{':g':{'S':'a'}}";

  private Client client;
  private TestBackend farBackend;

  /** Replaces the range reads of the table Far. */
  private volatile BiFunction<RangeRequest, Supplier<Object>, Object> onRange =
      (request, real) -> real.get();

  @BeforeEach
  void createVectorTable() {
    farBackend = TestBackend.inFile(folder.resolve("far.db"));
    client = server.client;
    TestBackend far =
        farBackend.around(
            "range", (arguments, real) -> onRange.apply((RangeRequest) arguments[0], real));
    server.engine.backends.services().addStorage(far.storage(), TestEngine.properties("far"));
    server.directory.addSnapshots(farBackend.snapshots(), TestEngine.properties("far"));
    server.engine.clock.advanceUntil(
        "'far' serves",
        () -> server.engine.backends.instances().stream().allMatch(state -> state.isServing()));
    client.ok("CreateTable", table("Far", DEFINITIONS, INDEXES));
    server.engine.awaitStatus("Far", "ACTIVE");
    write(1, vector("1 0") + ",'g':{'S':'a'},'f':{'N':'1'},'x':{'S':'one'}");
    write(2, vector("0 10") + ",'g':{'S':'a'}");
    write(3, vector("-2 0") + ",'f':{'N':'3'}");
    write(4, "'g':{'S':'a'}");
  }

  @AfterEach
  void closeBackend() {
    farBackend.close();
  }

  private static String index(String name, String function, String projection, String schema) {
    return "{'IndexName':'%s','VectorAttribute':{'AttributeName':'v'},'Dimensions':2,'DistanceFunction':'%s',%s'Projection':{'ProjectionType':'%s'}}"
        .formatted(name, function, schema, projection);
  }

  private static String table(String name, String definitions, String indexes) {
    return "{'TableName':'%s','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'}%s],'VectorIndexes':[%s]}"
        .formatted(name, definitions, indexes);
  }

  private static String numbers(String numbers) {
    return "[{'N':'" + numbers.replace(" ", "'},{'N':'") + "'}]";
  }

  private static String vector(String numbers) {
    return "'v':{'L':" + numbers(numbers) + "}";
  }

  private static String item(int key, String attributes) {
    return "{'TableName':'Far','ReturnConsumedCapacity':'INDEXES','Item':{'k':{'N':'"
        + key
        + "'},"
        + attributes
        + "}}";
  }

  private String write(int key, String attributes) {
    return client.ok("PutItem", item(key, attributes));
  }

  private static String search(String index, String vector, String members) {
    return "{'TableName':'Far','IndexName':'%s','TopK':100,'SearchVector':%s%s}"
        .formatted(index, numbers(vector), members);
  }

  private static String update(String action) {
    return "{'TableName':'Far','VectorIndexUpdates':[" + action + "]}";
  }

  /** Returns each result as KEY=SCORE. */
  private String scores(String request) {
    return Pattern.compile("'k':\\{'N':'(\\d+)'.*?'Score':([^}]+)")
        .matcher(client.ok("SearchVectors", request))
        .results()
        .map(result -> result.group(1) + "=" + result.group(2))
        .collect(Collectors.joining(" "));
  }

  private void assertRejected(String message, String operation, String request) {
    Client.Reply reply = client.send(operation, request);
    assertEquals(400, reply.status(), reply.text());
    assertContains(message, reply.type() + ": " + reply.message());
  }

  @Test
  void scoresProjectsAndCharges() {
    assertEquals("1=0.0 2=1.0 3=2.0", scores(search("cos", "5 0", "")));
    assertEquals("1=5.0 2=0.0 3=-10.0", scores(search("dot", "5 0", "")));
    assertEquals(
        "{'SearchResults':[{'Item':{'g':{'S':'a'},'k':{'N':'2'}},'Score':9.0}],'ConsumedCapacity':{'VectorSearchRequestBytes':1024}}",
        client.ok(
            "SearchVectors",
            search("euc", "0 19", IN_A + ",'ReturnConsumedCapacity':'TOTAL'")
                .replace(":100", ":1")));
    assertContains(
        "{'f':{'N':'1'},'g':{'S':'a'},'k':{'N':'1'},'x':{'S':'one'}}",
        client.ok("SearchVectors", search("cos", "1 0", "")));

    String charged =
        "'VectorIndexes':{'cos':{'VectorWriteRequestBytes':2013},'dot':{'VectorWriteRequestBytes':1024}}";
    assertContains(
        charged, write(5, vector("16777217 0.1") + ",'x':{'S':'" + "x".repeat(2000) + "'}"));
    assertFalse(write(5, vector("16777216 0.1")).contains("'dot'"), "the floats have not changed");
    assertContains(
        "{'Item':{'k':{'N':'5'}," + vector("16777216.0 0.1") + "}",
        client.ok("SearchVectors", search("dot", "1 0", ",'ProjectionExpression':'v, x, k'")));
    assertContains(
        "{'Item':{" + vector("0.1") + "}",
        client.ok("SearchVectors", search("dot", "1 0", ",'ProjectionExpression':'v[1]'")));
    // The list has 47 bytes and would need a second unit; the floats have 8.
    String digits = "1." + "1".repeat(37);
    assertContains(
        "'Table':{'CapacityUnits':1.0}",
        write(6, vector(digits + " " + digits) + ",'x':{'S':'" + "x".repeat(1000) + "'}"));

    write(5, vector("3.4028235E38 -3.4028235E38"));
    write(6, vector("0 1E-130"));
    write(7, vector("1.4E-45 0"));
    assertTrue(
        scores(search("dot", "3.4028235E38 -3.4028235E38", "")).matches("5=2.3158\\d+E77 .*"));
    String cosines = scores(search("cos", "1.4E-45 0", ""));
    List.of("7=0.0", "6=1.0", "5=0.2928").forEach(score -> assertContains(score, cosines));
    assertTrue(scores(search("cos", "0 0", "")).matches("(\\d=1.0 ?){6}"));
  }

  @Test
  void chargesSearchForItsResultsAndTheirVectors() {
    write(5, vector("9 0") + ",'aVeryLongName':{'S':'" + "x".repeat(2000) + "'}");
    String top = ",'ReturnConsumedCapacity':'TOTAL','ProjectionExpression':'k'";
    String nearestOne = search("cos", "1 0", top).replace(":100", ":1");
    assertContains("RequestBytes':1024", client.ok("SearchVectors", nearestOne));
    String nearestTwo = nearestOne.replace("'TopK':1", "'TopK':2");
    assertContains("RequestBytes':2203", client.ok("SearchVectors", nearestTwo));
    assertContains(
        "RequestBytes':2221", client.ok("SearchVectors", nearestTwo.replace("'k'", "'k, v'")));
  }

  @Test
  void chargesReadsFourBytesPerDimension() {
    // The item has 4,128 bytes as written, and 4,089 with the vector as floats.
    String digits = "1." + "1".repeat(37);
    write(5, vector(digits + " " + digits) + ",'x':{'S':'" + "x".repeat(4076) + "'}");
    String get = "{'TableName':'Far','Key':{'k':{'N':'5'}},'ProjectionExpression':'k'}";
    String select = "'Statement':'SELECT k FROM Far WHERE k = 5'";
    BiFunction<String, String, String> units =
        (operation, members) ->
            client
                .ok(operation, "{'ReturnConsumedCapacity':'TOTAL'," + members + "}")
                .replaceFirst(".*?'CapacityUnits':([\\d.]+).*", "$1");
    assertEquals("0.5", units.apply("GetItem", get.substring(1, get.length() - 1)));
    assertEquals(
        "0.5", units.apply("BatchGetItem", "'RequestItems':{'Far':{'Keys':[{'k':{'N':'5'}}]}}"));
    assertEquals("2.0", units.apply("TransactGetItems", "'TransactItems':[{'Get':" + get + "}]"));
    assertEquals("0.5", units.apply("ExecuteStatement", select));
    assertEquals("0.5", units.apply("BatchExecuteStatement", "'Statements':[{" + select + "}]"));
    assertEquals(
        "2.0", units.apply("ExecuteTransaction", "'TransactStatements':[{" + select + "}]"));
    assertEquals(
        "0.5",
        units.apply(
            "Query",
            "'TableName':'Far','KeyConditionExpression':'k = :k','ExpressionAttributeValues':{':k':{'N':'5'}}"));
  }

  @Test
  void comparesFilterNumbersAsDoubles() {
    String almostOne = "1.00000000000000000001";
    String largest = "9." + "9".repeat(37) + "E125";
    write(5, vector("1 0") + ",'g':{'S':'a'},'f':{'N':'" + almostOne + "'}");
    write(6, vector("1 0") + ",'g':{'S':'a'},'f':{'N':'" + largest + "'}");
    assertEquals("1=0.0 5=0.0", filtered("f = :f", "1"));
    assertEquals("1=0.0 5=0.0", filtered("f IN (:f)", "0.99999999999999999999"));
    assertEquals("1=0.0 5=0.0", filtered("f BETWEEN :f AND :f", almostOne));
    assertEquals("6=0.0", filtered(":f < f", "1"));
    assertEquals("6=0.0", filtered("f >= :f", largest));
  }

  private String filtered(String filter, String number) {
    return scores(
        search(
            "euc",
            "1 0",
            IN_A.replace("g = :g", "g = :g AND " + filter)
                .replace("}}", "},':f':{'N':'" + number + "'}}")));
  }

  @Test
  void rejectsInvalidRequests() {
    Map.of(
            vector("1 2 3"),
            "were invalid. Invalid size for parameter v, Expected: 2, Actual: 3 IndexName: cos",
            "'v':{'NS':['1','2']}",
            "Invalid type for parameter v, Expected: 32-bit floating point number list IndexName: cos",
            "'v':{'L':[{'N':'1'},{'S':'2'}]}",
            "v[1], Expected: 32-bit floating point number, Actual: S",
            vector("3.41E38 0"),
            "v[0], Value: 3.41E+38 is outside valid range",
            "'f':{'S':'1'}",
            "Attribute 'f' type mismatch",
            "'g':{'S':''}",
            "cannot contain an empty string value")
        .forEach((attributes, message) -> assertRejected(message, "PutItem", item(1, attributes)));
    assertRejected(
        "Expected: 2, Actual: 1",
        "UpdateItem",
        "{'TableName':'Far','Key':{'k':{'N':'1'}},'UpdateExpression':'REMOVE v[0]'}");
    assertRejected(
        "Actual: 1", "ExecuteStatement", "{'Statement':'UPDATE Far SET v = [1] WHERE k = 1'}");

    Map.of(
            search("cos", "1 2 3", ""),
            "Input search vector dimension 3 does not match vector index dimension 2",
            search("cos", "1 1E39", ""),
            "Search vector contains invalid values",
            search("cos", "1 NaN", ""),
            "Search vector contains invalid values",
            search("cos", "1 2", "").replace(":100", ":101"),
            "Provided TopK value '101' is out of valid range",
            search("cos", "1 2", ",'ProjectionExpression':null"),
            "SerializationException: invalid type: null, expected a string at line 1 column 112",
            search("cos", "1 2", "").replace("'TopK':100,", ""),
            "ValidationException: missing field `TopK` at line 1 column 74",
            search("none", "1 2", ""),
            "The table does not have the specified index: none",
            search("euc", "1 2", ""),
            "SearchConditionExpression must be provided",
            search("euc", "1 2", IN_A.replace("{'S':'a'}", "{'N':'1'}")),
            "value of type S",
            search("cos", "1 2", IN_A),
            "not in SearchSchema. Invalid attribute: g")
        .forEach((request, message) -> assertRejected(message, "SearchVectors", request));
    String notEquality =
        "must use = on the HASH attribute, not inside OR or NOT; HASH attribute: g";
    Map.of(
            "g > :g",
            notEquality,
            "g = :g OR f = :g",
            notEquality,
            "NOT g = :g",
            notEquality,
            "g = :g AND g <> :g",
            notEquality,
            "g = :g AND begins_with(f, :g)",
            "not allowed in a search condition; function: begins_with",
            "g = :g AND :g IN (:g) AND size(f) <> :g",
            "not allowed in a search condition; function: size",
            "g = :g AND f.a = :g",
            "top-level",
            "g = :g" + " AND f = :g".repeat(50),
            "number of conditions: 51, maximum: 50",
            "f = :g",
            "must have all HASH attributes")
        .forEach((condition, message) ->
            assertRejected(
                message, "SearchVectors", search("euc", "1 2", IN_A.replace("g = :g", condition))));
    assertRejected(
        "Query operation not supported on this index type.",
        "Query",
        "{'TableName':'Far','IndexName':'euc'" + IN_A.replace("Search", "Key") + "}");
    assertRejected("Scan operation not supported", "Scan", "{'TableName':'Far','IndexName':'cos'}");
    assertRejected(
        "not supported on this index type",
        "ExecuteStatement",
        "{'Statement':'SELECT * FROM Far.cos'}");

    String one = index("one", "COSINE", "ALL", "");
    String provisioned =
        "'PROVISIONED','ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':1}";
    Map.of(
            table("New", "", INDEXES), "One element in SearchSchema is not defined",
            table("New", DEFINITIONS, INDEXES.replace("INLINE_FILTER", "HASH")), "at most 1 HASH",
            table("New", DEFINITIONS, INDEXES + "," + INDEXES.replace("Name':'cos", "Name':'cos2")),
                "Duplicate index name",
            table(
                    "New",
                    DEFINITIONS,
                    INDEXES + "," + INDEXES.replace("IndexName':'", "IndexName':'x")),
                "limit of 5",
            table("New", DEFINITIONS, one), "Some AttributeDefinitions are not used",
            table("New", "", one.replace(":2", ":4097")), "between 1 and 4096",
            table("New", "", one.replace("'v'", "'k'")), "Conflicting attribute definition",
            table("New", "", one).replace("'PAY_PER_REQUEST'", provisioned),
                "only supported for PAY_PER_REQUEST")
        .forEach((request, message) -> assertRejected(message, "CreateTable", request));
    Map.of(
            update("{'Create':" + one.replace(":2", ":3") + "}"),
            "must use the same dimensions.",
            update("{'Create':" + one + "},{'Delete':{'IndexName':'cos'}}"),
            "LimitExceededException",
            update("{'Delete':{'IndexName':'cos'}}").replace("Vector", "GlobalSecondary"),
            "ResourceNotFoundException",
            "{'TableName':'Far','BillingMode':" + provisioned + "}",
            "only supported for PAY_PER_REQUEST")
        .forEach((request, message) -> assertRejected(message, "UpdateTable", request));
    assertEquals("1=0.0 2=1.0 3=2.0", scores(search("cos", "5 0", "")));
  }

  @Test
  void backfillsValidVectorsAndDropsIndex() {
    write(5, vector("1 1").replace("'v'", "'w'"));
    write(6, vector("1 1 1").replace("'v'", "'w'"));
    onRange =
        (request, real) ->
            request.space() == Spaces.ITEMS
                ? CompletableFuture.failedFuture(new TransientException("held"))
                : real.get();
    assertContains(
        "'Backfilling':false",
        client.ok(
            "UpdateTable",
            update(
                "{'Create':"
                    + index("late", "DOT_PRODUCT", "ALL", "").replace("'v'", "'w'")
                    + "}")));
    server.engine.awaitStatus("Far", "ACTIVE");
    String late = search("late", "1 2", "");
    assertRejected("Cannot search backfilling vector index: late", "SearchVectors", late);
    assertRejected("ResourceInUseException", "DeleteTable", "{'TableName':'Far'}");

    onRange = (request, real) -> real.get();
    server.engine.clock.advanceUntil(
        "the index is built",
        () -> !client.ok("DescribeTable", "{'TableName':'Far'}").contains("Backfilling"));
    assertEquals("5=3.0", scores(late));
    client.ok(
        "UpdateItem", "{'TableName':'Far','Key':{'k':{'N':'6'}},'UpdateExpression':'SET x = k'}");

    int space = server.engine.open("Far").definition().index("late").orElseThrow().space();
    // The snapshot holds the index's data, so its drop is deferred.
    try (TableSnapshot held =
        farBackend.snapshots().openTableSnapshot(ACCOUNT, "Far", TestEngine.deadline())) {
      client.ok("UpdateTable", update("{'Delete':{'IndexName':'late'}}"));
      server.engine.awaitStatus("Far", "ACTIVE");
      assertRejected("does not have the specified index", "SearchVectors", late);
      assertTrue(TableSnapshots.definition(held.table()).index("late").isPresent());
      assertEquals(12, EntryHeader.sizeIn(held.entries(space).next().value()));
    }
    assertFalse(data().copy().stored().spaces().contains(space));
  }

  @Test
  void completesOrFailsSearchOfManyPages() {
    for (int key = 10; key < 55; key++) {
      write(key, vector("1 " + key) + ",'x':{'S':'" + "x".repeat(390_000) + "'}");
    }
    assertRejected("maximum response size of 16 MB", "SearchVectors", search("cos", "1 0", ""));
    String keys = search("cos", "1 0", ",'ProjectionExpression':'k'");
    String expected = scores(keys);
    assertEquals(48, expected.split(" ").length);

    // A new revision between two pages neither repeats nor skips one.
    AtomicInteger pages = new AtomicInteger();
    assertEquals(expected, scores(beforePage(0, pages, keys, () -> {})));
    int undisturbed = pages.get();
    String tag =
        "{'ResourceArn':'arn:aws:dynamodb:us-east-1:000000000000:table/Far','Tags':[{'Key':'a','Value':'b'}]}";
    assertEquals(
        expected,
        scores(beforePage(5, pages, keys, () -> assertEquals("", client.ok("TagResource", tag)))));
    assertTrue(
        pages.get() < undisturbed + 3, "the search continues: " + pages + " of " + undisturbed);
    beforePage(
        5, pages, keys, () -> client.ok("UpdateTable", update("{'Delete':{'IndexName':'cos'}}")));
    assertRejected("does not have the specified index", "SearchVectors", keys);
  }

  /** Arranges for an action to run before one page is read, and returns the request. */
  private String beforePage(int page, AtomicInteger pages, String request, Runnable action) {
    pages.set(0);
    onRange =
        (range, real) ->
            pages.incrementAndGet() != page
                ? real.get()
                : CompletableFuture.runAsync(action, task -> new Thread(task).start())
                    .thenCompose(done -> (CompletionStage<?>) real.get());
    return request;
  }

  @Test
  void reportsSearchThatRunsOutOfTime() {
    TableAccess access =
        new TableAccess(
            server.engine.backends,
            server.engine.tables,
            server.engine.deployment.get(WriteNotices.class));
    SearchSpec spec =
        new SearchSpec(TableRef.of("Far"), "cos", Bytes.wrap(new byte[8]), 1, null, null, false);
    for (int size : new int[] {1, 64 << 20}) {
      EntryKey key = new EntryKey(Bytes.utf8("p"), Bytes.utf8("s"));
      Bytes value =
          VectorEntry.value(
              new IndexEntry(key, WriteId.fresh(), Bytes.utf8("{}")).value(key, size),
              spec.vector());
      Deadline deadline = Deadline.after(Duration.ofMillis(200));
      onRange =
          (request, real) -> {
            while (deadline.remainingNanos() > 15_000_000) {
              Thread.onSpinWait();
            }
            return Stages.completed(
                new Page(List.of(new Entry(key, WriteId.fresh(), value)), true));
          };
      MemoryBudget.Reservation memory = MemoryBudget.forResponses(1 << 20).newReservation();
      ServiceException error =
          assertThrows(
              ServiceException.class,
              () ->
                  Stages.await(
                      new RangeReader(
                              access, ItemEvaluator.on(Runnable::run), null, new KeyReadLimiter())
                          .search(
                              spec,
                              CallContext.forBackground(ACCOUNT, deadline).withMemory(memory))));
      assertContains("ran out of time after comparing 1 vectors", error.getMessage());
      assertEquals(size == 1, error.isRetryable());
    }
  }

  @Test
  void restoresImportsRepairsAndExpires() throws Exception {
    String name = "{'TableName':'Far'}";

    server.engine.clock.advanceUntil(
        "the index is measured",
        () -> client.ok("DescribeTable", name).contains("'IndexSizeBytes':36,'ItemCount':3"));
    String arn =
        client
            .ok("CreateBackup", "{'TableName':'Far','BackupName':'one'}")
            .replaceFirst(".*?('BackupArn':'[^']*').*", "$1");
    server.awaitIdle();
    assertContains(
        SCHEMA.substring(0, SCHEMA.length() - 1), client.ok("DescribeBackup", "{" + arn + "}"));
    String override = "{" + arn + ",'TargetTableName':'Part','VectorIndexOverride':[%s]}";
    assertRejected(
        "does not match",
        "RestoreTableFromBackup",
        override.formatted(index("cos", "EUCLIDEAN", "ALL", "")));
    client.ok("RestoreTableFromBackup", override.formatted(index("cos", "COSINE", "ALL", "")));

    client.ok(
        "UpdateContinuousBackups",
        "{'TableName':'Far','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}}");
    server.engine.clock.advanceUntil(
        "it is restorable",
        () -> client.ok("DescribeContinuousBackups", name).contains("LatestRestorable"));
    client.ok(
        "RestoreTableToPointInTime",
        "{'SourceTableName':'Far','TargetTableName':'Past','UseLatestRestorableTime':true}");

    Files.writeString(
        Files.createDirectories(folder.resolve("files")).resolve("in"),
        ("{'Item':{'k':{'N':'9'}," + vector("3 4") + "}}").replace('\'', '"'));
    client.ok(
        "ImportTable",
        "{'S3BucketSource':{'S3Bucket':'files'},'InputFormat':'DYNAMODB_JSON','TableCreationParameters':"
            + table("Imported", DEFINITIONS, INDEXES)
            + "}");
    server.awaitIdle();
    assertEquals("1=0.0 2=1.0 3=2.0", scores(search("cos", "5 0", "").replace("Far", "Part")));
    assertRejected(
        "does not have the specified index",
        "SearchVectors",
        search("dot", "5 0", "").replace("Far", "Part"));
    assertEquals(
        scores(search("euc", "5 0", IN_A)),
        scores(search("euc", "5 0", IN_A).replace("Far", "Past")));
    assertEquals("9=11.0", scores(search("dot", "1 2", "").replace("Far", "Imported")));

    plant(INDEX, 2, derived(INDEX, 2).key(), null);
    assertEquals(
        List.of(finding("Missing entry in index cos", 2) + " (repaired)"), verify(false, true));

    client.ok(
        "UpdateTimeToLive",
        "{'TableName':'Far','TimeToLiveSpecification':{'Enabled':true,'AttributeName':'t'}}");
    write(1, vector("1 0") + ",'t':{'N':'" + (System.currentTimeMillis() / 1000 - 1) + "'}");
    server.engine.clock.advanceUntil(
        "the item expires", () -> scores(search("cos", "5 0", "")).equals("2=1.0 3=2.0"));
  }

  @Test
  void rejectsFiltersAndProjectionsThatAmazonRejects() {
    client.ok("CreateTable", table("Texts", DEFINITIONS.replace("'N'", "'S'"), INDEXES));
    server.engine.awaitStatus("Texts", "ACTIVE");
    Map.of(
            ":g >= f AND f < :g",
            "only on Number (N) attributes; operator: >=, attribute: f, attribute type: S",
            "f BETWEEN :g AND :g",
            "operator: BETWEEN, attribute: f",
            "f IN (:g, f)",
            "IN")
        .forEach((filter, message) ->
            assertRejected(
                message,
                "SearchVectors",
                search("euc", "1 2", IN_A.replace("g = :g", "g = :g AND " + filter))
                    .replace("Far", "Texts")));
    String twenty = IntStream.range(0, 20).mapToObj("'a%d'"::formatted).toList().toString();
    assertRejected(
        "at most 19",
        "CreateTable",
        table(
            "New",
            "",
            index("one", "COSINE", "ALL", "")
                .replace("'ALL'", "'INCLUDE','NonKeyAttributes':" + twenty)));
  }
}
