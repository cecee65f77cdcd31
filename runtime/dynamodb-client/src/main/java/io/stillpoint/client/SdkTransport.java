package io.stillpoint.client;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.migration.client.DynamoDbTransport;
import io.stillpoint.support.config.SecretReference;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.endpoints.StsEndpointProvider;

/** Finds credentials, signs and sends with the AWS SDK, whose DynamoDB model it does not need. */
@Component(service = DynamoDbTransport.class)
public final class SdkTransport implements DynamoDbTransport, AutoCloseable {
  private final SdkHttpClient http =
      UrlConnectionHttpClient.builder()
          .connectionTimeout(Duration.ofSeconds(3))
          .socketTimeout(Duration.ofSeconds(10))
          .build();
  private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
  private final Map<String, AwsCredentialsProvider> defaultsByRegion = new ConcurrentHashMap<>();

  @Override
  public Reply send(Address address, String target, Bytes body, int maxBytes) throws IOException {
    AwsCredentials credentials = credentials(address);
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
            .sign(
                signing ->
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

  private AwsCredentials credentials(Address address) throws IOException {
    if (!address.accessKey().isEmpty()) {
      return AwsBasicCredentials.create(resolve(address.accessKey()), resolve(address.secretKey()));
    }
    // For a profile that assumes a role, the SDK looks for its classes in the context class loader.
    ClassLoader original = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(SdkTransport.class.getClassLoader());
    try {
      return defaultsByRegion
          .computeIfAbsent(address.region(), this::defaults)
          .resolveCredentials();
    } catch (SdkException e) {
      throw new IOException(
          "there are no AWS credentials in the server's environment. Use --access-key and --secret-key. The AWS SDK reports: "
              + withoutUnsetProviders(String.valueOf(e.getMessage())),
          e);
    } finally {
      Thread.currentThread().setContextClassLoader(original);
    }
  }

  /** Shortens the default chain's report by the providers that only lack their variables. */
  private static String withoutUnsetProviders(String report) {
    return Stream.of(
            report.replaceFirst("(?s)^.*?\\]\\) : \\[(.*)]$", "$1").split(", (?=\\w+Provider\\()"))
        .filter(reason -> !reason.matches(".*(must be specified|must be set|variables are set).*"))
        .collect(Collectors.joining("; "))
        .replaceFirst("\\.$", "");
  }

  private static String resolve(String text) throws IOException {
    String value =
        text.matches("(file|env):.+") ? SecretReference.parse("key", text).resolve() : text;
    // The HTTP client would quote a header with several lines in its error.
    if (value.isBlank() || value.lines().count() > 1) {
      throw new IOException(text + " must hold one line");
    }
    return value;
  }

  /** The SDK would send a web identity to AWS_ENDPOINT_URL, which usually names Stillpoint. */
  private AwsCredentialsProvider defaults(String region) {
    if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isEmpty()
        || SdkSystemSetting.AWS_ACCESS_KEY_ID.getStringValue().isPresent()) {
      // Reads ~/.aws for each call. The SDK would keep expired keys until the server restarts.
      return DefaultCredentialsProvider.builder()
          .profileFile(ProfileFile::defaultProfileFile)
          .build();
    }
    String endpoint = System.getenv("AWS_ENDPOINT_URL_STS");
    StsClient sts =
        StsClient.builder()
            .region(Region.of(region))
            .httpClient(http)
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .endpointProvider(
                parameters ->
                    StsEndpointProvider.defaultProvider()
                        .resolveEndpoint(parameters.toBuilder().endpoint(endpoint).build()))
            .build();
    return StsWebIdentityTokenFileCredentialsProvider.builder().stsClient(sts).build();
  }

  @Deactivate
  @Override
  public void close() {
    http.close();
  }
}
