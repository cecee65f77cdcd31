package io.stillpoint.engine.dispatch;

import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TransactionAffinity;
import io.stillpoint.engine.dynamodb.ItemEngine;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.batch.BatchGetItemOperation;
import io.stillpoint.engine.dynamodb.batch.BatchWriteItemOperation;
import io.stillpoint.engine.dynamodb.item.DeleteItemOperation;
import io.stillpoint.engine.dynamodb.item.GetItemOperation;
import io.stillpoint.engine.dynamodb.item.PutItemOperation;
import io.stillpoint.engine.dynamodb.item.UpdateItemOperation;
import io.stillpoint.engine.dynamodb.query.QueryOperation;
import io.stillpoint.engine.dynamodb.query.ScanOperation;
import io.stillpoint.engine.dynamodb.transaction.TransactGetItemsOperation;
import io.stillpoint.engine.dynamodb.transaction.TransactWriteItemsOperation;
import io.stillpoint.engine.expression.ExpressionCache;
import io.stillpoint.engine.memory.SharedMemory;
import io.stillpoint.engine.read.CollectionSizes;
import io.stillpoint.engine.read.ItemReader;
import io.stillpoint.engine.read.RangeReader;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.write.BatchWriter;
import io.stillpoint.engine.write.ItemWriter;
import io.stillpoint.engine.write.TokenSweep;
import io.stillpoint.engine.write.TransactionWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Puts the parts of the request path together: with a framework around it or without. */
final class EngineAssembly implements AutoCloseable {
  private final Dispatcher dispatcher;
  private final TokenSweep tokens;

  /**
   * @param home the home instance's name
   * @param others operations beside those on items
   * @param timeout how long a call may take
   * @param clock tells the age of client request tokens
   * @param requests what large requests may take together
   * @param answers what large answers may take together
   */
  EngineAssembly(
      BackendDirectory backends,
      TableDirectory tables,
      Supplier<String> home,
      Map<String, Operation> others,
      Duration timeout,
      InstantSource clock,
      SharedMemory requests,
      SharedMemory answers) {
    TableAccess access = new TableAccess(backends, tables);
    tokens = new TokenSweep(access, clock);
    BatchWriter committer = new BatchWriter();
    TransactionAffinity affinity = new TransactionAffinity(NameRegistry.on(backends, home), clock);
    ItemEngine engine =
        new ItemEngine(
            new ItemReader(access),
            new RangeReader(access),
            new ItemWriter(access, committer),
            new TransactionWriter(access, committer, tokens, affinity, clock),
            new CollectionSizes(access),
            new ExpressionCache());
    Map<String, Operation> operations = new LinkedHashMap<>(others);
    operations.put("GetItem", new GetItemOperation(engine));
    operations.put("PutItem", new PutItemOperation(engine));
    operations.put("UpdateItem", new UpdateItemOperation(engine));
    operations.put("DeleteItem", new DeleteItemOperation(engine));
    operations.put("Query", new QueryOperation(engine));
    operations.put("Scan", new ScanOperation(engine));
    operations.put("BatchGetItem", new BatchGetItemOperation(engine));
    operations.put("BatchWriteItem", new BatchWriteItemOperation(engine));
    operations.put("TransactGetItems", new TransactGetItemsOperation(engine));
    operations.put("TransactWriteItems", new TransactWriteItemsOperation(engine));
    dispatcher =
        new Dispatcher(
            new Operations(operations), backends, access, home, timeout, requests, answers);
  }

  RequestHandler handler() {
    return dispatcher;
  }

  TokenSweep tokens() {
    return tokens;
  }

  @Override
  public void close() {
    dispatcher.close();
  }
}
