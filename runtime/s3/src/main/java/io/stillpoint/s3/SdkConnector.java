package io.stillpoint.s3;

import io.stillpoint.engine.backup.store.BackupException;
import io.stillpoint.engine.backup.store.BackupStore;
import io.stillpoint.engine.backup.store.S3Connector;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.endpoints.StsEndpointProvider;

/** Keeps one AWS SDK client per address. */
@Component(service = S3Connector.class)
public final class SdkConnector implements S3Connector, AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  /** Limits a call with all its retries. Shorter than the lease of a backup job. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(40);

  private final Map<Address, S3Client> clients = new ConcurrentHashMap<>();

  @Override
  public BackupStore connect(Address address) {
    return new S3Store(
        clients.computeIfAbsent(address, key -> clientBuilder(key).build()),
        address.bucket(),
        address.prefix());
  }

  static S3ClientBuilder clientBuilder(Address address) {
    S3ClientBuilder builder =
        S3Client.builder()
            .region(Region.of(address.region()))
            .httpClientBuilder(httpClient())
            .overrideConfiguration(settings -> settings.apiCallTimeout(CALL_TIMEOUT))
            // Many compatible servers lack trailing checksums. Uploads carry Content-MD5 instead.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(settings -> settings.chunkedEncodingEnabled(false));
    if (address.endpoint() != null) {
      builder.endpointOverride(address.endpoint()).forcePathStyle(true);
    } else {
      // Ignore AWS_ENDPOINT_URL, which in an operator's shell usually names Stillpoint itself.
      builder.endpointProvider(
          parameters ->
              S3EndpointProvider.defaultProvider()
                  .resolveEndpoint(parameters.toBuilder().endpoint(null).build()));
    }
    if (!address.accessKey().isEmpty()) {
      builder.credentialsProvider(() -> credentials(address));
    } else if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()
        && SdkSystemSetting.AWS_ACCESS_KEY_ID.getStringValue().isEmpty()) {
      builder.credentialsProvider(webIdentity(address));
    }
    return builder;
  }

  private static UrlConnectionHttpClient.Builder httpClient() {
    return UrlConnectionHttpClient.builder()
        .connectionTimeout(CONNECT_TIMEOUT)
        .socketTimeout(READ_TIMEOUT);
  }

  /**
   * Replaces the SDK's own provider, whose STS client cannot find an HTTP client inside a bundle,
   * and would send the token to AWS_ENDPOINT_URL. The client holds no threads or connections.
   */
  private static AwsCredentialsProvider webIdentity(Address address) {
    String endpoint = System.getenv("AWS_ENDPOINT_URL_STS");
    StsClient sts =
        StsClient.builder()
            .region(Region.of(address.region()))
            .httpClientBuilder(httpClient())
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .endpointProvider(
                parameters ->
                    StsEndpointProvider.defaultProvider()
                        .resolveEndpoint(parameters.toBuilder().endpoint(endpoint).build()))
            .build();
    return StsWebIdentityTokenFileCredentialsProvider.builder().stsClient(sts).build();
  }

  private static AwsCredentials credentials(Address address) {
    try {
      return AwsBasicCredentials.create(
          address.accessKey(), SecretReference.parse("secretKey", address.secretKey()).resolve());
    } catch (IOException e) {
      throw new BackupException(
          "Cannot sign in to bucket " + address.bucket() + ": " + e.getMessage(), false, e);
    }
  }

  @Deactivate
  @Override
  public void close() {
    clients.values().forEach(S3Client::close);
  }
}
