package io.stillpoint.backup.config;

import static java.util.Objects.requireNonNull;

import io.stillpoint.backup.store.S3Connector;
import io.stillpoint.support.config.InstanceConfiguration;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Locates a store. Exactly one of {@code directory} and {@code s3} is null.
 *
 * @param text the configured value, which identifies the store in the metadata store
 */
public record StoreLocation(
    String text, @Nullable Path directory, S3Connector.@Nullable Address s3) {
  private static final Pattern S3 =
      Pattern.compile("s3://([A-Za-z0-9._-]+)((?:/[\\w-][\\w.-]*)*)/?");

  /** Parses a location, and the S3 settings whose keys start with {@code key} and a period. */
  static StoreLocation parse(
      String key, String text, InstanceConfiguration values, Path dataFolder) {
    Matcher s3 = S3.matcher(text);
    if (!s3.matches()) {
      if (text.isEmpty() || text.contains(":")) {
        throw new IllegalArgumentException(
            key + " needs a location: a directory or s3://BUCKET/PREFIX");
      }
      return new StoreLocation(text, dataFolder.resolve(text).toAbsolutePath().normalize(), null);
    }
    String endpoint = values.text(key + ".endpoint", "");
    if (!endpoint.matches("(https?://[\\w.:\\[\\]-]+/?)?")) {
      throw new IllegalArgumentException(key + ".endpoint must have the form https://HOST:PORT");
    }
    String accessKey = values.text(key + ".accessKey", "");
    String secretKey =
        SecretReference.parse(key + ".secretKey", values.text(key + ".secretKey", "")).toString();
    if (accessKey.isEmpty() != secretKey.isEmpty()) {
      throw new IllegalArgumentException(key + " needs both accessKey and secretKey, or neither");
    }
    return new StoreLocation(
        text,
        null,
        new S3Connector.Address(
            s3.group(1),
            (s3.group(2) + "/").substring(1),
            endpoint.isEmpty() ? null : URI.create(endpoint),
            values.text(key + ".region", "us-east-1"),
            accessKey,
            secretKey));
  }

  /** Returns whether the location is relative to the data folder, which servers do not share. */
  public boolean isPrivate() {
    return directory != null && !Path.of(text).isAbsolute();
  }

  /** Ignores S3 endpoints, because two names may lead to one server. */
  boolean contains(StoreLocation other) {
    return s3 == null
        ? other.s3 == null
            && resolveLinks(requireNonNull(other.directory))
                .startsWith(resolveLinks(requireNonNull(directory)))
        : other.s3 != null
            && s3.bucket().equals(other.s3.bucket())
            && other.s3.prefix().startsWith(s3.prefix());
  }

  private static Path resolveLinks(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return resolveLinks(requireNonNull(path.getParent())).resolve(path.getFileName());
    }
  }
}
