package io.stillpoint.engine;

import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.FanOut;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TransactionAffinity;
import io.stillpoint.engine.catalog.WriteNotices;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.auth.Authenticator;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.batch.BatchGetItemOperation;
import io.stillpoint.engine.dynamodb.batch.BatchWriteItemOperation;
import io.stillpoint.engine.dynamodb.dispatch.Dispatcher;
import io.stillpoint.engine.dynamodb.dispatch.FairPool;
import io.stillpoint.engine.dynamodb.dispatch.OperationRegistry;
import io.stillpoint.engine.dynamodb.dispatch.RequestListener;
import io.stillpoint.engine.dynamodb.dispatch.SlowRequestLog;
import io.stillpoint.engine.dynamodb.dispatch.WorkerPool;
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
import io.stillpoint.engine.item.evaluation.ItemEvaluator;
import io.stillpoint.engine.item.read.CollectionSizes;
import io.stillpoint.engine.item.read.ItemReader;
import io.stillpoint.engine.item.read.KeyReadLimiter;
import io.stillpoint.engine.item.read.RangeReader;
import io.stillpoint.engine.item.write.ItemWriter;
import io.stillpoint.engine.item.write.TokenSweeper;
import io.stillpoint.engine.item.write.TransactionWriter;
import io.stillpoint.engine.item.write.WriteCommitter;
import io.stillpoint.engine.metering.CapacityMeter;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.protocol.expression.ExpressionCache;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.partiql.StatementCache;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Wires the executors, operations and dispatcher together. Does not depend on OSGi. */
public final class EngineAssembly implements AutoCloseable {
  /** Larger than an instance's bulkhead, so that one stuck instance cannot occupy all workers. */
  private static final int MAX_WORKERS = 512;

  private final WorkerPool workers = WorkerPool.withoutQueue("stillpoint-call", MAX_WORKERS);
  private final FairPool evaluators =
      new FairPool("stillpoint-evaluate", ItemEvaluator.THREADS_PER_ACCOUNT);
  private final Dispatcher dispatcher;
  private final OperationRegistry operationRegistry;
  private final TokenSweeper tokenSweeper;

  /**
   * Assembles the request path.
   *
   * @param home supplies the name of the home instance
   * @param region supplies the region of ARNs
   * @param controlOperations the table and account operations, by API name
   * @param timeout the time allowed for a call
   * @param clock timestamps and expires idempotency tokens
   */
  public EngineAssembly(
      Metadata metadata,
      Authenticator authenticator,
      Authorizer authorizer,
      RequestListener listener,
      SlowRequestLog slowLog,
      CapacityMeter meter,
      BackendDirectory backends,
      RequestSuspensions suspensions,
      JobBudget budget,
      TableDirectory tables,
      WriteNotices notices,
      Supplier<String> home,
      Supplier<String> region,
      Map<String, Operation> controlOperations,
      Duration timeout,
      InstantSource clock,
      Function<String, MemoryBudget> requestBudgets,
      Function<String, MemoryBudget> responseBudgets) {

    TableAccess access = new TableAccess(backends, tables, notices, workers);
    tokenSweeper = new TokenSweeper(access, budget, clock);
    ItemEvaluator evaluator = new ItemEvaluator(evaluators::forAccount);
    WriteCommitter committer = new WriteCommitter(workers, evaluator);
    TransactionAffinity affinity = new TransactionAffinity(metadata, clock);
    KeyReadLimiter keyReads = new KeyReadLimiter();
    FanOut fanOut = new FanOut();
    DataPlane engine =
        new DataPlane(
            new ItemReader(access, evaluator, meter, keyReads, fanOut),
            new RangeReader(access, evaluator, meter, keyReads),
            new ItemWriter(access, committer, meter, fanOut),
            new TransactionWriter(access, committer, meter, tokenSweeper, affinity, clock),
            new CollectionSizes(access, fanOut),
            new ExpressionCache());
    Map<String, Operation> operations = new LinkedHashMap<>(controlOperations);
    operations.put("GetItem", new GetItemOperation(engine));
    SingleWriteOperations writes = new SingleWriteOperations(engine);
    operations.put("PutItem", writes::put);
    operations.put("UpdateItem", writes::update);
    operations.put("DeleteItem", writes::delete);
    operations.put("Query", new QueryOperation(engine));
    operations.put("Scan", new ScanOperation(engine));
    operations.put("SearchVectors", new SearchVectorsOperation(engine));
    operations.put("BatchGetItem", new BatchGetItemOperation(engine));
    operations.put("BatchWriteItem", new BatchWriteItemOperation(engine));
    operations.put("TransactGetItems", new TransactGetItemsOperation(engine));
    operations.put("TransactWriteItems", new TransactWriteItemsOperation(engine));
    StatementCache statements = new StatementCache();
    operations.put("ExecuteStatement", new ExecuteStatementOperation(engine, access, statements));
    operations.put(
        "BatchExecuteStatement",
        new BatchExecuteStatementOperation(engine, access, fanOut, statements));
    operations.put(
        "ExecuteTransaction", new ExecuteTransactionOperation(engine, access, statements));
    operationRegistry = new OperationRegistry(operations, region);
    dispatcher =
        new Dispatcher(
            authenticator,
            authorizer,
            listener,
            slowLog,
            meter.quotas(),
            operationRegistry,
            backends,
            suspensions,
            access,
            home,
            timeout,
            requestBudgets,
            responseBudgets);
  }

  OperationRegistry operations() {
    return operationRegistry;
  }

  public RequestHandler handler() {
    return dispatcher;
  }

  public TokenSweeper tokenSweeper() {
    return tokenSweeper;
  }

  @Override
  public void close() {
    dispatcher.close();
    evaluators.close();
    workers.close();
  }
}
