import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

@Testcontainers
class TablesTest {
  @Container
  private final GenericContainer<?> stillpoint =
      new GenericContainer<>("stillpoint:latest")
          .withImagePullPolicy(image -> false)
          .withCommand("--in-memory", "--no-auth", "--instant-tables")
          .withExposedPorts(8000, 9800)
          .waitingFor(Wait.forHttp("/health/ready").forPort(9800));

  @Test
  void startsEmpty() {
    String endpoint = "http://" + stillpoint.getHost() + ":" + stillpoint.getMappedPort(8000);
    try (DynamoDbClient client =
        DynamoDbClient.builder()
            .endpointOverride(URI.create(endpoint))
            .region(Region.US_EAST_1)
            .credentialsProvider(() -> AwsBasicCredentials.create("local", "local"))
            .build()) {
      assertEquals(List.of(), client.listTables().tableNames());
    }
  }
}
