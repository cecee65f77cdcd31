package io.stillpoint.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.engine.backup.store.S3Connector.Address;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.S3Client;

@Tag("BKP-2")
class SdkConnectorTest {
  /** The system property that corresponds to AWS_ENDPOINT_URL. */
  private static final String ENDPOINT_PROPERTY = "aws.endpointUrl";

  @Test
  void ignoresEndpointFromEnvironment() {
    System.setProperty(ENDPOINT_PROPERTY, "http://127.0.0.1:8000");
    try (S3Client client =
        SdkConnector.clientBuilder(new Address("backups", "", null, "eu-west-1", "", ""))
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .overrideConfiguration(settings -> settings.addExecutionInterceptor(new AbortWithUrl()))
            .build()) {
      Exception aborted =
          assertThrows(
              IllegalStateException.class,
              () -> client.headObject(request -> request.bucket("backups").key("file")));
      assertEquals("https://backups.s3.eu-west-1.amazonaws.com/file", aborted.getMessage());
    } finally {
      System.clearProperty(ENDPOINT_PROPERTY);
    }
  }

  private static final class AbortWithUrl implements ExecutionInterceptor {
    @Override
    public void beforeTransmission(
        Context.BeforeTransmission context, ExecutionAttributes attributes) {
      throw new IllegalStateException(context.httpRequest().getUri().toString());
    }
  }
}
