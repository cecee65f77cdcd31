package io.stillpoint.http.config;

import io.netty.util.NetUtil;
import io.stillpoint.support.config.InstanceConfiguration;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The validated configuration of the HTTP endpoint.
 *
 * @param host an IP address literal
 * @param port 1 to 65535, or 0 for any free port
 * @param hosts additional Host header names, in lower case and without a port
 * @param region the region reported in the health response
 * @param threads the number of event loops, at least 1
 * @param limits the resource limits and timeouts
 * @param tls null for plain HTTP
 * @param corsOrigins the origins of the web pages that may send requests, in lower case
 */
public record Settings(
    String host,
    int port,
    Set<String> hosts,
    String region,
    int threads,
    Limits limits,
    TlsFiles tls,
    Set<String> corsOrigins) {
  /** The PID of the configuration. */
  public static final String PID = "io.stillpoint.http";

  /** Framework property that overrides the configured host. */
  public static final String HOST_PROPERTY = "stillpoint.http.host";

  /** Framework property that overrides the configured port. */
  public static final String PORT_PROPERTY = "stillpoint.http.port";

  private static final Logger LOG = LoggerFactory.getLogger(Settings.class);

  private static final Pattern ORIGIN = Pattern.compile("[a-z][a-z0-9+.-]*://[a-z0-9_.:\\[\\]-]+");
  private static final Pattern NAME = Pattern.compile("[a-z0-9_.:-]+");
  private static final Pattern REGION = Pattern.compile("[a-z0-9-]{1,64}");
  private static final int MAX_MILLIS = 24 * 60 * 60 * 1000;

  /** Half of the launcher's shutdown deadline; the backends need the rest to close. */
  private static final int MAX_STOP_MILLIS = 10_000;

  /**
   * Parses a configuration, using the defaults of {@link HttpConfiguration} for absent keys.
   *
   * @param values the configuration properties; numbers may be given as strings
   * @param property returns a framework property, or null if it is unset
   * @throws SettingsException for the first invalid value
   */
  public static Settings of(Map<String, ?> values, UnaryOperator<String> property)
      throws SettingsException {
    Reader reader = new Reader(values, property);
    int threads = (int) reader.number("threads", 0, 0, 256);
    Limits limits =
        new Limits(
            (int) reader.number("maxBodyBytes", 16 * 1024 * 1024, 1024, 1 << 30),
            (int) reader.number("maxConnections", 4096, 1, 1_000_000),
            (int) reader.number("maxPipelinedRequests", 64, 1, 10_000),
            (int) reader.number("maxQueuedRequests", 10_000, 1, 10_000_000),
            queuedBytes(reader.number("maxQueuedBytes", 0, 0, 1L << 40)),
            (int) reader.number("headerTimeoutMillis", 10_000, 10, MAX_MILLIS),
            (int) reader.number("bodyTimeoutMillis", 30_000, 10, MAX_MILLIS),
            (int) reader.number("idleTimeoutMillis", 120_000, 10, MAX_MILLIS),
            (int) reader.number("writeTimeoutMillis", 30_000, 10, MAX_MILLIS),
            (int) reader.number("replyTimeoutMillis", 60_000, 10, MAX_MILLIS),
            stopMillis((int) reader.number("stopTimeoutMillis", 5_000, 0, 60_000)));
    return new Settings(
        reader.host(),
        (int) reader.overridable("port", PORT_PROPERTY, 8000, 0, 65_535),
        reader.hosts(),
        reader.region(),
        threads == 0 ? Runtime.getRuntime().availableProcessors() : threads,
        limits,
        reader.tls(),
        reader.corsOrigins());
  }

  /** Returns whether only this machine can connect. */
  public boolean isLoopback() {
    return host.startsWith("127.") || host.equals("::1");
  }

  /** Returns a warning that lists unrecognized keys, or empty if there are none. */
  public static Optional<String> unknownKeys(Map<String, ?> values) {
    InstanceConfiguration configuration = new InstanceConfiguration(values);
    for (Method key : HttpConfiguration.class.getDeclaredMethods()) {
      configuration.text(key.getName(), "");
    }
    return configuration.unknownKeys();
  }

  /** Returns whether the configuration sets any key of {@link HttpConfiguration}. */
  public static boolean hasKnownKey(Map<String, ?> values) {
    return Arrays.stream(HttpConfiguration.class.getDeclaredMethods())
        .anyMatch(key -> values.containsKey(key.getName()));
  }

  private static int stopMillis(int configured) {
    if (configured > MAX_STOP_MILLIS) {
      // Clamp instead of rejecting, because version 0.1 accepted larger values.
      LOG.warn(
          "etc/{}.cfg: stopTimeoutMillis is {}; using {} to leave time for closing the "
              + "databases.",
          PID,
          configured,
          MAX_STOP_MILLIS);
    }
    return Math.min(configured, MAX_STOP_MILLIS);
  }

  /** Resolves 0 to the default: a quarter of the heap, up to 128 MB. */
  private static long queuedBytes(long configured) {
    return configured > 0
        ? configured
        : Math.min(128L * 1024 * 1024, Runtime.getRuntime().maxMemory() / 4);
  }

  private record Reader(Map<String, ?> values, UnaryOperator<String> property) {
    String host() throws SettingsException {
      String key = "host";
      String text = property.apply(HOST_PROPERTY);
      if (text != null) {
        key = HOST_PROPERTY;
      } else {
        text = text("host", "127.0.0.1");
      }
      text = text.trim().toLowerCase(Locale.ROOT);
      if (text.equals("localhost")) {
        return "127.0.0.1";
      }
      byte[] address = NetUtil.createByteArrayFromIpAddressString(text);
      if (address == null) {
        throw new SettingsException(
            key
                + " is \""
                + text
                + "\". Use localhost, an IP address of this machine, or 0.0.0.0 for all of them.");
      }
      return NetUtil.bytesToIpAddress(address);
    }

    TlsFiles tls() throws SettingsException {
      String certificate = text("tlsCertificate", "").trim();
      String key = text("tlsKey", "").trim();
      if (certificate.isEmpty() && key.isEmpty()) {
        return null;
      }
      // Later messages show the paths, so a key that was pasted here must not get that far.
      if (certificate.isEmpty()
          || key.isEmpty()
          || (certificate + key).matches("(?s).*(-----|\\p{Cntrl}).*")) {
        throw new SettingsException(
            "tlsCertificate and tlsKey must both be paths of PEM files, or both be absent.");
      }
      Path data = Path.of(Objects.requireNonNullElse(property.apply("stillpoint.data"), ""));
      return new TlsFiles(data.resolve(certificate), data.resolve(key));
    }

    Set<String> corsOrigins() throws SettingsException {
      Set<String> origins = new LinkedHashSet<>();
      for (String part : text("corsOrigins", "").split(",", -1)) {
        String origin = part.trim().toLowerCase(Locale.ROOT);
        if (ORIGIN.matcher(origin).matches()) {
          origins.add(origin);
        } else if (!origin.isEmpty()) {
          throw new SettingsException(
              "corsOrigins has \""
                  + origin
                  + "\". Use origins such as https://app.example.com, without a path or wildcard, separated by commas.");
        }
      }
      return Set.copyOf(origins);
    }

    Set<String> hosts() throws SettingsException {
      Set<String> names = new LinkedHashSet<>();
      for (String part : text("hosts", "").split(",", -1)) {
        String name = part.trim().toLowerCase(Locale.ROOT);
        if (name.isEmpty()) {
          continue;
        }
        // A single colon introduces a port; an IPv6 address has several.
        boolean port = name.indexOf(':') >= 0 && name.indexOf(':') == name.lastIndexOf(':');
        if (port || !NAME.matcher(name).matches()) {
          throw new SettingsException(
              "hosts has \""
                  + name
                  + "\", which is not a host name. Use names or addresses without scheme and port,"
                  + " separated by commas.");
        }
        names.add(name);
      }
      return Set.copyOf(names);
    }

    String region() throws SettingsException {
      String region = text("region", "us-east-1").trim();
      if (!REGION.matcher(region).matches()) {
        throw new SettingsException(
            "region is \"" + region + "\". Use a region's name, such as us-east-1.");
      }
      return region;
    }

    long overridable(String key, String override, long defaultValue, long min, long max)
        throws SettingsException {
      String text = property.apply(override);
      return text == null ? number(key, defaultValue, min, max) : number(override, text, min, max);
    }

    long number(String key, long defaultValue, long min, long max) throws SettingsException {
      Object value = values.get(key);
      return value == null ? defaultValue : number(key, value, min, max);
    }

    private static long number(String key, Object value, long min, long max)
        throws SettingsException {
      String text = value.toString().trim();
      try {
        long number = Long.parseLong(text);
        if (number >= min && number <= max) {
          return number;
        }
      } catch (NumberFormatException e) {
        // Reported below, like an out-of-range value.
      }
      throw new SettingsException(
          key + " is \"" + text + "\". Use a whole number from " + min + " to " + max + ".");
    }

    private String text(String key, String defaultValue) {
      Object value = values.get(key);
      if (value instanceof String[] list) {
        return String.join(",", list);
      }
      return value == null ? defaultValue : value.toString();
    }
  }
}
