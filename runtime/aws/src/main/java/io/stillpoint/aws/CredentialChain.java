package io.stillpoint.aws;

import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.endpoints.StsEndpointProvider;

/**
 * Finds the credentials for one call to AWS: the configured key if there is one, or else those of
 * the server's environment. Files are read for each call, and temporary credentials are renewed
 * before they expire, so neither rotation nor expiry needs a restart. Thread-safe.
 */
final class CredentialChain {
  private final SdkHttpClient http;
  private final String keySettings;
  private final Map<String, AwsCredentialsProvider> defaultsByRegion = new ConcurrentHashMap<>();

  /**
   * Creates a chain.
   *
   * @param http calls STS; the caller closes it
   * @param keySettings names the settings with which an operator configures a key, for errors
   */
  CredentialChain(SdkHttpClient http, String keySettings) {
    this.http = http;
    this.keySettings = keySettings;
  }

  /**
   * Returns the current credentials. May block to call STS or an instance's metadata service.
   *
   * @param accessKey a value or a {@code file:} or {@code env:} reference; empty to use the
   *     server's environment
   * @param secretKey likewise
   * @throws IOException if there are no credentials, or they cannot be read
   */
  AwsCredentials resolve(String accessKey, String secretKey, String region) throws IOException {
    if (!accessKey.isEmpty()) {
      return AwsBasicCredentials.create(read(accessKey), read(secretKey));
    }
    // For a profile that assumes a role, the SDK looks for its classes in the context class loader.
    ClassLoader original = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(CredentialChain.class.getClassLoader());
    try {
      return defaultsByRegion.computeIfAbsent(region, this::defaults).resolveCredentials();
    } catch (SdkException | UncheckedIOException e) {
      throw new IOException(
          "there are no AWS credentials in the server's environment. Use %s. The AWS SDK reports: %s"
              .formatted(keySettings, withoutUnsetProviders(String.valueOf(e.getMessage()))),
          e);
    } finally {
      Thread.currentThread().setContextClassLoader(original);
    }
  }

  /**
   * Shortens the default chain's report by the providers that only lack their variables. The SDK
   * offers these reasons only as text, and nothing but the message depends on the result.
   */
  private static String withoutUnsetProviders(String report) {
    return Stream.of(
            report.replaceFirst("(?s)^.*?\\]\\) : \\[(.*)]$", "$1").split(", (?=\\w+Provider\\()"))
        .filter(reason -> !reason.matches(".*(must be specified|must be set|variables are set).*"))
        .collect(Collectors.joining("; "))
        .replaceFirst("\\.$", "");
  }

  private static String read(String text) throws IOException {
    String value =
        text.matches("(file|env):.+") ? SecretReference.parse("key", text).resolve() : text;
    // The HTTP client would quote a header with several lines in its error.
    if (value == null || value.isBlank() || value.lines().count() > 1) {
      throw new IOException(text + " must hold one line");
    }
    return value;
  }

  /**
   * Replaces the SDK's provider for a web identity, which would send the token to AWS_ENDPOINT_URL.
   * That usually names Stillpoint.
   */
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
            .endpointProvider(parameters ->
                StsEndpointProvider.defaultProvider()
                    .resolveEndpoint(parameters.toBuilder().endpoint(endpoint).build()))
            .build();
    return StsWebIdentityTokenFileCredentialsProvider.builder().stsClient(sts).build();
  }
}
