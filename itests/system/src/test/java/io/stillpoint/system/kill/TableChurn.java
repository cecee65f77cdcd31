package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/**
 * Creates and deletes tables from several threads until the server dies, and records the
 * acknowledged operations.
 */
final class TableChurn {
  private static final int THREADS = 4;
  private static final int MAX_TABLES = 500;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final DynamoDbClient sdk;
  private final Set<String> created = ConcurrentHashMap.newKeySet();
  private final Set<String> deleting = ConcurrentHashMap.newKeySet();
  private final Set<String> deleted = ConcurrentHashMap.newKeySet();
  private final CountDownLatch ended = new CountDownLatch(THREADS);
  private final AtomicReference<Throwable> failure = new AtomicReference<>();

  private TableChurn(DynamoDbClient sdk) {
    this.sdk = sdk;
  }

  /**
   * Starts the threads.
   *
   * @param prefix a unique prefix for the table names
   * @param seed selects the tables to delete
   */
  static TableChurn start(DynamoDbClient sdk, String prefix, long seed) {
    TableChurn churn = new TableChurn(sdk);
    for (int t = 0; t < THREADS; t++) {
      String name = prefix + "-" + t;
      Random random = new Random(seed * THREADS + t);
      Thread thread = new Thread(() -> churn.run(name, random), "churn-" + name);
      thread.setDaemon(true);
      thread.start();
    }
    return churn;
  }

  private void run(String prefix, Random random) {
    try {
      for (int i = 0; i < MAX_TABLES; i++) {
        String name = prefix + "-" + i;
        create(name);
        created.add(name);
        if (random.nextInt(3) == 0) {
          deleting.add(name);
          delete(name);
          deleted.add(name);
        }
      }
    } catch (SdkClientException e) {
      // The server was killed.
    } catch (RuntimeException e) {
      failure.set(e);
    } finally {
      ended.countDown();
    }
  }

  /** Deletes a table, retrying while it is still CREATING. */
  private void delete(String name) {
    while (true) {
      try {
        sdk.deleteTable(d -> d.tableName(name));
        return;
      } catch (ResourceInUseException e) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  private void create(String name) {
    sdk.createTable(c ->
        c.tableName(name)
            .billingMode(BillingMode.PAY_PER_REQUEST)
            .attributeDefinitions(
                AttributeDefinition.builder()
                    .attributeName("pk")
                    .attributeType(ScalarAttributeType.S)
                    .build())
            .keySchema(
                KeySchemaElement.builder().attributeName("pk").keyType(KeyType.HASH).build()));
  }

  /** Waits until the given number of creations has been acknowledged. */
  void awaitCreated(int tables) throws Exception {
    Workloads.await(
        tables + " created tables", () -> created.size() >= tables || ended.getCount() == 0);
    assertTrue(ended.getCount() > 0, () -> "the churn stopped early: " + failure.get());
  }

  /** Waits for all threads to exit after the server was killed. */
  void awaitEnd() throws InterruptedException {
    assertTrue(
        ended.await(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS),
        "the churn's threads have ended");
    assertTrue(failure.get() == null, () -> "the churn failed: " + failure.get());
  }

  /** Asserts that the listing reflects every acknowledged creation and deletion. */
  void assertDurable(List<String> listed) {
    Set<String> missing = new TreeSet<>(created);
    missing.removeAll(deleting);
    listed.forEach(missing::remove);
    assertTrue(missing.isEmpty(), () -> "acknowledged tables are missing: " + missing);
    Set<String> resurrected = new TreeSet<>(deleted);
    resurrected.retainAll(listed);
    assertTrue(resurrected.isEmpty(), () -> "deleted tables are listed: " + resurrected);
  }
}
