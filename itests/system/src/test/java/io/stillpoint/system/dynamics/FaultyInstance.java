package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.FelixServer;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.Waits;
import io.stillpoint.system.faulty.FaultyJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.waiters.DynamoDbWaiter;

/** Controls one instance of the faulty backend. Its bundle, instance and table share a name. */
public record FaultyInstance(FelixServer server, DynamoDbClient sdk, String name) {
  /** Returns the {@code stillpoint.cfg} line that places the table on the instance. */
  static String placementRule(String name) {
    return "place." + name + "=" + name;
  }

  /** Installs the bundle and returns the server's description of the change. */
  ServiceHandle install(Path folder, String lifecycleFault) throws IOException {
    return new PluginControl(server)
        .install(FaultyJar.write(folder.resolve(name + ".jar"), name, lifecycleFault));
  }

  /** Installs the bundle and creates a table with two items. */
  public FaultyInstance installWithTable(Path folder) throws IOException {
    assertEquals(List.of(name), install(folder, "").call("serving"));
    return withTable();
  }

  /** Creates the table on the installed bundle. */
  FaultyInstance withTable() {
    sdk.createTable(r ->
        r.tableName(name)
            .billingMode(BillingMode.PAY_PER_REQUEST)
            .keySchema(KeySchemaElement.builder().attributeName("k").keyType(KeyType.HASH).build())
            .attributeDefinitions(
                AttributeDefinition.builder()
                    .attributeName("k")
                    .attributeType(ScalarAttributeType.S)
                    .build()));
    try (DynamoDbWaiter waiter =
        DynamoDbWaiter.builder().client(sdk).overrideConfiguration(Waits.fastPolling()).build()) {
      waiter.waitUntilTableExists(r -> r.tableName(name));
    }
    for (String key : List.of("a", "b")) {
      sdk.putItem(r -> r.tableName(name).item(key(key)));
    }
    return this;
  }

  private static Map<String, AttributeValue> key(String key) {
    return Map.of("k", AttributeValue.fromS(key));
  }

  /** Reads one of the items. */
  public void get() {
    assertEquals(
        key("a"), sdk.getItem(r -> r.tableName(name).key(key("a")).consistentRead(true)).item());
  }

  /** Sets the fault for subsequent calls. An empty string restores normal behavior. */
  public void inject(String fault) {
    ServiceHandle.of(server.context(), "java.util.function.Consumer", name).call("accept", fault);
  }
}
