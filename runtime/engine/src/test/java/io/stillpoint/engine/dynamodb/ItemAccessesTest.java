package io.stillpoint.engine.dynamodb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.dynamodb.batch.BatchGetItemOperation;
import io.stillpoint.engine.dynamodb.batch.BatchWriteItemOperation;
import io.stillpoint.engine.dynamodb.item.GetItemOperation;
import io.stillpoint.engine.dynamodb.item.SingleWriteOperations;
import io.stillpoint.engine.dynamodb.partiql.BatchExecuteStatementOperation;
import io.stillpoint.engine.dynamodb.partiql.ExecuteStatementOperation;
import io.stillpoint.engine.dynamodb.partiql.ExecuteTransactionOperation;
import io.stillpoint.engine.dynamodb.query.QueryOperation;
import io.stillpoint.engine.dynamodb.query.ScanOperation;
import io.stillpoint.engine.dynamodb.query.SearchVectorsOperation;
import io.stillpoint.engine.dynamodb.transaction.TransactGetItemsOperation;
import io.stillpoint.engine.dynamodb.transaction.TransactWriteItemsOperation;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.expression.ExpressionCache;
import io.stillpoint.protocol.json.Parsed;
import io.stillpoint.protocol.partiql.StatementCache;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pins the actions, resources and condition keys of the requests for items. */
@Tag("IAM-3")
class ItemAccessesTest {
  private static final DataPlane ENGINE =
      new DataPlane(null, null, null, null, null, new ExpressionCache());
  private static final SingleWriteOperations WRITES = new SingleWriteOperations(ENGINE);
  private static final StatementCache CACHE = new StatementCache();
  private static final Operation EXECUTE = new ExecuteStatementOperation(ENGINE, null, CACHE);
  private static final Operation QUERY = new QueryOperation(ENGINE);
  private static final String ITEM = "'TableName':'shop','Key':{'h':{'N':'1'},'r':{'N':'0'}}";
  private static final String OTHER_KEY = "{'h':{'N':'2'},'r':{'N':'0'}}";
  private static final String RETURN_ON_FAILURE =
      ",'ReturnValuesOnConditionCheckFailure':'ALL_OLD'";
  private static final TableDefinition TABLE =
      new TableDefinition(
          TableId.random(),
          Caller.DEFAULT_ACCOUNT,
          "shop",
          TableStatus.ACTIVE,
          Instant.EPOCH,
          new KeySchema(number("h"), number("r")),
          TableDefinition.PAY_PER_REQUEST,
          Throughput.NONE,
          "STANDARD",
          false,
          List.of(
              new IndexDefinition(
                  "multi",
                  IndexDefinition.Kind.GLOBAL,
                  16,
                  new KeySchema(
                      List.of(new KeyAttribute("b", AttributeValue.Type.B), number("n")),
                      List.of(number("h"))),
                  new Projection(Projection.Type.ALL, List.of()),
                  IndexStatus.ACTIVE,
                  false,
                  Throughput.NONE)),
          17,
          null);

  private static KeyAttribute number(String name) {
    return new KeyAttribute(name, AttributeValue.Type.N);
  }

  /** Asserts on accesses. Each method takes one argument for each access. */
  private record Declared(List<Access> accesses) {
    Declared needs(String... actionsAndPaths) {
      assertEquals(
          List.of(actionsAndPaths),
          accesses.stream().map(access -> access.action() + access.path()).toList(),
          "[IAM-3/declared]");
      return this;
    }

    Declared has(String key, String... sortedValues) {
      assertEquals(
          List.of(sortedValues),
          accesses.stream().map(access -> values(access, key)).toList(),
          "[IAM-3/declared] " + key);
      return this;
    }

    /** Separates by a bar the alternatives that differ. */
    private static String values(Access access, String key) {
      List<RequestContext> alternatives =
          access.tableContext() == null
              ? List.of(RequestContext.EMPTY)
              : access.tableContext().apply(TABLE);
      return alternatives.stream()
          .map(each -> access.context().or(each).values("dynamodb:" + key.toLowerCase(Locale.ROOT)))
          .map(values -> String.join(" ", new TreeSet<>(values)))
          .distinct()
          .collect(Collectors.joining("|"));
    }
  }

  private static Declared request(Operation operation, String members, Object... arguments) {
    String body = "{" + members.formatted(arguments).replace('\'', '"') + "}";
    return new Declared(
        operation
            .parse(new Caller(Caller.DEFAULT_ACCOUNT, "localhost"), Parsed.json(Bytes.utf8(body)))
            .accesses());
  }

  private static Declared statement(String text) {
    return request(EXECUTE, "'Statement':'%s'", text);
  }

  @Test
  void declaresReadsByKey() {
    Operation get = new GetItemOperation(ENGINE);
    request(get, ITEM)
        .needs("GetItem")
        .has("LeadingKeys", "1")
        .has("Attributes", "h r")
        .has("Select", "ALL_ATTRIBUTES")
        .has("ReturnConsumedCapacity", "NONE")
        .has("ReturnValues", "")
        .has("EnclosingOperation", "");
    request(get, ITEM + ",'ProjectionExpression':'#a.b[0]','ExpressionAttributeNames':{'#a':'x'}")
        .has("Attributes", "h r x")
        .has("Select", "SPECIFIC_ATTRIBUTES");
    request(get, ITEM + ",'AttributesToGet':['a.b'],'ReturnConsumedCapacity':'TOTAL'")
        .has("Attributes", "a.b h r")
        .has("ReturnConsumedCapacity", "TOTAL");
  }

  @Test
  void declaresWrites() {
    request(
            WRITES::update,
            ITEM
                + ",'UpdateExpression':'SET a = if_not_exists(b, c) REMOVE d','ConditionExpression':'e < size(f)'")
        .needs("UpdateItem")
        .has("LeadingKeys", "1")
        .has("Attributes", "a b c d e f h r")
        .has("ReturnValues", "NONE")
        .has("Select", "");
    request(
            WRITES::update,
            ITEM
                + ",'AttributeUpdates':{'a':{'Action':'DELETE'}},'Expected':{'b':{'Exists':false}}")
        .has("Attributes", "a b h r");
    request(WRITES::put, "'TableName':'shop','Item':{'h':{'N':'1'},'r':{'N':'0'},'a':{'N':'0'}}")
        .needs("PutItem")
        .has("Attributes", "a h r");
    request(WRITES::delete, ITEM + ",'ReturnValues':'ALL_OLD'")
        .needs("DeleteItem")
        .has("ReturnValues", "ALL_OLD");
    request(WRITES::delete, ITEM + RETURN_ON_FAILURE).has("ReturnValues", "ALL_OLD");
    request(WRITES::update, ITEM + RETURN_ON_FAILURE + ",'ReturnValues':'UPDATED_NEW'")
        .has("ReturnValues", "ALL_OLD", "UPDATED_NEW");
  }

  @Test
  void declaresEveryKeyOfBatchesInCanonicalForm() {
    String key = "{'h':{'N':'0.700e2'},'r':{'N':'0'}}";
    request(
            new BatchGetItemOperation(ENGINE),
            "'RequestItems':{'shop':{'Keys':[%s,%s]}}",
            key,
            OTHER_KEY)
        .needs("BatchGetItem")
        .has("LeadingKeys", "2 70");
    request(
            new BatchWriteItemOperation(ENGINE),
            "'RequestItems':{'shop':[{'PutRequest':{'Item':%s}},{'DeleteRequest':{'Key':%s}}]}",
            key,
            OTHER_KEY)
        .needs("BatchWriteItem")
        .has("LeadingKeys", "2 70")
        .has("ReturnValues", "");
  }

  @Test
  void declaresEveryItemOfTransactions() {
    request(new TransactGetItemsOperation(ENGINE), "'TransactItems':[{'Get':{%s}}]", ITEM)
        .needs("GetItem")
        .has("EnclosingOperation", "TransactGetItems");
    request(
            new TransactWriteItemsOperation(ENGINE),
            "'TransactItems':[{'ConditionCheck':{%s,'ConditionExpression':'a = b'}},{'Put':{'TableName':'shop','Item':%s}}]",
            ITEM + RETURN_ON_FAILURE,
            OTHER_KEY)
        .needs("ConditionCheckItem", "PutItem")
        .has("LeadingKeys", "1", "2")
        .has("Attributes", "a b h r", "h r")
        .has("ReturnValues", "ALL_OLD", "NONE")
        .has("EnclosingOperation", "TransactWriteItems", "TransactWriteItems");
  }

  @Test
  void declaresQueriesAndScans() {
    request(
            QUERY,
            """
            'TableName':'shop','KeyConditionExpression':'h = :h','FilterExpression':'a = b',
            'ProjectionExpression':'c','ExpressionAttributeValues':{':h':{'N':'1'}}\
            """)
        .needs("Query")
        .has("LeadingKeys", "1")
        .has("Attributes", "a b c h r")
        .has("Select", "SPECIFIC_ATTRIBUTES");
    request(
            QUERY,
            """
            'TableName':'shop','IndexName':'multi','KeyConditionExpression':'h = :h AND n = :n AND b = :b',
            'ExpressionAttributeValues':{':h':{'N':'1'},':n':{'N':'2'},':b':{'B':'/w=='}}\
            """)
        .needs("Query/index/multi")
        .has("LeadingKeys", "/w==")
        .has("SecondPartitionKeyValues", "2")
        .has("ThirdPartitionKeyValues", "")
        .has("Select", "ALL_PROJECTED_ATTRIBUTES");
    request(
            new ScanOperation(ENGINE),
            "'TableName':'shop','Select':'COUNT','ScanFilter':{'h':{'ComparisonOperator':'NULL'}}")
        .needs("Scan")
        .has("LeadingKeys", "")
        .has("Attributes", "h r")
        .has("Select", "COUNT")
        .has("FullTableScan", "");
    request(
            new SearchVectorsOperation(ENGINE),
            "'TableName':'shop','IndexName':'near','SearchVector':[{'N':'1'}],'TopK':1")
        .needs("SearchVectors/index/near")
        .has("Select", "");
  }

  @Test
  void declaresSelectStatements() {
    statement("SELECT a FROM shop WHERE h = 1 AND r = 0 AND b = 2")
        .needs("PartiQLSelect")
        .has("LeadingKeys", "1")
        .has("Attributes", "a b h r")
        .has("Select", "SPECIFIC_ATTRIBUTES")
        .has("FullTableScan", "false");
    statement("SELECT * FROM shop WHERE h IN [1, 2] OR h = 3")
        .has("LeadingKeys", "1|2|3")
        .has("Select", "ALL_ATTRIBUTES")
        .has("FullTableScan", "false");
    statement("SELECT a FROM shop WHERE h = 1 ORDER BY r").has("Attributes", "a h r");
    statement("SELECT a FROM shop WHERE h = 1 OR b = 2")
        .has("LeadingKeys", "")
        .has("Attributes", "a b h r")
        .has("FullTableScan", "true");
    statement("SELECT * FROM shop.multi WHERE h = 1 AND n = 2")
        .needs("PartiQLSelect/index/multi")
        .has("FullTableScan", "true");
  }

  @Test
  void declaresThePartitionThatIsRead() {
    String contradiction = "SELECT * FROM shop WHERE h = 1 AND h = 2 AND r = 0";
    statement(contradiction).has("LeadingKeys", "1");
    request(EXECUTE, "'Statement':'%s','NextToken':'forged'", contradiction)
        .has("LeadingKeys", "2");
  }

  @Test
  void declaresStatementsThatWrite() {
    statement("UPDATE shop SET a = b WHERE h = 1 AND r = 0 AND c = 2 RETURNING ALL NEW *")
        .needs("PartiQLUpdate")
        .has("LeadingKeys", "1")
        .has("Attributes", "a b c h r")
        .has("ReturnValues", "ALL_NEW");
    request(EXECUTE, "'Statement':'DELETE FROM shop WHERE h = 1 AND r = 0'" + RETURN_ON_FAILURE)
        .needs("PartiQLDelete")
        .has("ReturnValues", "ALL_OLD");
    statement("INSERT INTO shop VALUE {`h`: 2, `r`: 0, `a`: {`h`: 1}}".replace("`", "\\u0027"))
        .needs("PartiQLInsert")
        .has("LeadingKeys", "2")
        .has("Attributes", "a h r");
  }

  @Test
  void declaresEveryStatement() {
    String delete = "{'Statement':'DELETE FROM shop WHERE h = 2 AND r = 0'}";
    request(
            new ExecuteTransactionOperation(ENGINE, null, CACHE),
            "'TransactStatements':[{'Statement':'EXISTS(SELECT * FROM shop WHERE h = 1 AND r = 0 AND a = 1)'%s},%s]",
            RETURN_ON_FAILURE,
            delete)
        .needs("PartiQLSelect", "PartiQLDelete")
        .has("LeadingKeys", "1", "2")
        .has("Select", "ALL_ATTRIBUTES", "")
        .has("EnclosingOperation", "ExecuteTransaction", "ExecuteTransaction");
    request(
            new BatchExecuteStatementOperation(ENGINE, null, null, CACHE),
            "'Statements':[{'Statement':'?'},{'Statement':'DELETE FROM shop WHERE a = 1'},%s]",
            delete)
        .has("LeadingKeys", "", "2")
        .has("EnclosingOperation", "BatchExecuteStatement", "BatchExecuteStatement");
  }
}
