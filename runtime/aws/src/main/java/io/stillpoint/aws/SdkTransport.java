package io.stillpoint.aws;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.migration.client.DynamoDbTransport;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.zip.CRC32;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/** Signs and sends with the AWS SDK, whose DynamoDB model it does not need. */
@Component(service = DynamoDbTransport.class)
public final class SdkTransport implements DynamoDbTransport, AutoCloseable {
  private final SdkHttpClient http =
      UrlConnectionHttpClient.builder()
          .connectionTimeout(Duration.ofSeconds(3))
          .socketTimeout(Duration.ofSeconds(10))
          .build();
  private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
  private final CredentialChain chain = new CredentialChain(http, "--access-key and --secret-key");

  @Override
  public Reply send(Address address, String target, Bytes body, int maxBytes) throws IOException {
    AwsCredentials credentials =
        chain.resolve(address.accessKey(), address.secretKey(), address.region());
    ContentStreamProvider payload = () -> new ByteArrayInputStream(body.array());
    SdkHttpRequest request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.POST)
            .uri(address.endpoint())
            .encodedPath("/")
            .putHeader("Content-Type", "application/x-amz-json-1.0")
            .putHeader("X-Amz-Target", target)
            .build();
    SdkHttpRequest signed =
        signer
            .sign(signing ->
                signing
                    .identity(credentials)
                    .request(request)
                    .payload(payload)
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "dynamodb")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, address.region()))
            .request();
    try {
      return read(
          http.prepareRequest(
                  HttpExecuteRequest.builder()
                      .request(signed)
                      .contentStreamProvider(payload)
                      .build())
              .call(),
          maxBytes);
    } catch (IOException | UncheckedIOException e) {
      throw new IOException(
          "the endpoint cannot be reached ("
              + (e instanceof UncheckedIOException ? e.getCause() : e)
              + ")",
          e);
    }
  }

  private static Reply read(HttpExecuteResponse response, int maxBytes) throws IOException {
    try (InputStream in =
        response
            .responseBody()
            .map(InputStream.class::cast)
            .orElse(InputStream.nullInputStream())) {
      byte[] body = in.readNBytes(maxBytes);
      if (in.read() >= 0) {
        return Reply.TOO_LARGE;
      }
      CRC32 checksum = new CRC32();
      checksum.update(body);
      String actual = Long.toString(checksum.getValue());
      if (!response
          .httpResponse()
          .firstMatchingHeader("x-amz-crc32")
          .orElse(actual)
          .equals(actual)) {
        throw new IOException("the response has a wrong checksum");
      }
      return new Reply(response.httpResponse().statusCode(), Bytes.wrap(body));
    }
  }

  @Deactivate
  @Override
  public void close() {
    http.close();
  }
}
