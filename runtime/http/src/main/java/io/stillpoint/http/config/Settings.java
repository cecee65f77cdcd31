package io.stillpoint.http.config;

import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.listOf;
import static io.stillpoint.support.config.SettingTypes.matching;
import static io.stillpoint.support.config.SettingTypes.pemPath;

import io.netty.util.NetUtil;
import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingType;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.config.SettingsSchema;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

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
    @Nullable TlsFiles tls,
    Set<String> corsOrigins,
    Mode mode) {
  /** The PID of the configuration. */
  public static final String PID = "io.stillpoint.http";

  /** Framework property that overrides the configured host. */
  public static final String HOST_PROPERTY = "stillpoint.http.host";

  /** Framework property that overrides the configured port. */
  public static final String PORT_PROPERTY = "stillpoint.http.port";

  /** A single colon would introduce a port; an IPv6 address has several. */
  private static final SettingType<String> HOST_NAME =
      matching("(?i)(?![^:]*:[^:]*$)[a-z0-9_.:-]+", "a name or address without scheme and port");

  private static final SettingType<String> ORIGIN =
      matching(
          "(?i)[a-z][a-z0-9+.-]*://[a-z0-9_.:\\[\\]-]+",
          "an origin such as https://app.example.com, without a path or wildcard");

  /** The keys of {@code etc/io.stillpoint.http.cfg}. */
  public static final SettingsSchema SCHEMA =
      new SettingsSchema(SettingsSchema.EmptyValue.PARSED).include(Limits.SCHEMA);

  private static final Setting<String> HOST =
      SCHEMA
          .declare("host", new IpAddress())
          .defaultsTo("127.0.0.1")
          .overriddenBy(HOST_PROPERTY)
          .describedAs(
              "The address to listen on. Any but loopback needs an [access"
                  + " key](security.md). `--host` overrides it.");

  private static final Setting<Integer> PORT =
      SCHEMA
          .declare("port", integer(0, 65_535))
          .defaultsTo(8000)
          .overriddenBy(PORT_PROPERTY)
          .describedAs("The TCP port, or 0 for any free one. `--port` overrides it.");

  private static final Setting<List<String>> HOSTS =
      SCHEMA
          .declare("hosts", listOf(HOST_NAME))
          .defaultsTo("")
          .describedAs(
              "Additional `Host` header names to accept on loopback. `localhost`,"
                  + " `127.0.0.1`, `::1` and the listening address need no entry.");

  private static final Setting<String> TLS_CERTIFICATE =
      SCHEMA
          .declare("tlsCertificate", pemPath())
          .defaultsTo("")
          .concealed()
          .describedAs(
              "The certificate chain, absolute or relative to the data folder. With"
                  + " `tlsKey`, it enables TLS.");

  private static final Setting<String> TLS_KEY =
      SCHEMA
          .declare("tlsKey", pemPath())
          .defaultsTo("")
          .concealed()
          .describedAs("The certificate's unencrypted RSA or EC private key.");

  private static final Setting<List<String>> CORS_ORIGINS =
      SCHEMA
          .declare("corsOrigins", listOf(ORIGIN))
          .defaultsTo("")
          .overriddenBy("stillpoint.http.corsOrigins")
          .describedAs("The origins of the web pages that may send requests.");

  private static final Setting<String> REGION =
      SCHEMA
          .declare("region", matching("[a-z0-9-]{1,64}", "a region such as us-east-1"))
          .defaultsTo("us-east-1")
          .describedAs("The region in the health response to `GET /`.");

  private static final Setting<Integer> THREADS =
      SCHEMA
          .declare("threads", integer(0, 256))
          .defaultsTo(0)
          .needsRestart()
          .describedAs("The number of event loops, or 0 for one per processor.");

  /**
   * Parses a configuration.
   *
   * @param property returns a framework property, or null if it is unset
   * @throws IllegalArgumentException listing each invalid key and its allowed values
   */
  public static Settings of(Map<String, ?> configuration, UnaryOperator<String> property) {
    SettingValues values = SCHEMA.read(configuration, property).requireValid();
    int threads = values.get(THREADS);
    List<String> hosts = new ArrayList<>(values.get(HOSTS));
    Mode mode = Mode.of(property);
    if (mode == Mode.DEVELOPMENT) {
      hosts.add("host.docker.internal");
    }
    Path dataFolder = Path.of(Objects.requireNonNullElse(property.apply("stillpoint.data"), ""));
    return new Settings(
        values.get(HOST),
        values.get(PORT),
        inLowerCase(hosts),
        values.get(REGION),
        threads == 0 ? Runtime.getRuntime().availableProcessors() : threads,
        Limits.parse(values),
        parseTls(values, dataFolder),
        inLowerCase(values.get(CORS_ORIGINS)),
        mode);
  }

  private static @Nullable TlsFiles parseTls(SettingValues values, Path dataFolder) {
    String certificate = values.get(TLS_CERTIFICATE);
    String key = values.get(TLS_KEY);
    if (certificate.isEmpty() != key.isEmpty()) {
      throw new IllegalArgumentException("set both tlsCertificate and tlsKey, or neither");
    }
    return key.isEmpty()
        ? null
        : new TlsFiles(dataFolder.resolve(certificate), dataFolder.resolve(key));
  }

  private static Set<String> inLowerCase(List<String> names) {
    Set<String> lowerCase = new HashSet<>();
    for (String name : names) {
      lowerCase.add(name.toLowerCase(Locale.ROOT));
    }
    return Set.copyOf(lowerCase);
  }

  /** Returns whether only this machine can connect. */
  public boolean isLoopback() {
    return host.startsWith("127.") || host.equals("::1");
  }

  /** Converts an address to its canonical literal, without a DNS look-up. */
  private static final class IpAddress implements SettingType<String> {
    @Override
    public Optional<String> parse(String text) {
      if (text.equalsIgnoreCase("localhost")) {
        return Optional.of("127.0.0.1");
      }
      byte[] address = NetUtil.createByteArrayFromIpAddressString(text);
      return address == null ? Optional.empty() : Optional.of(NetUtil.bytesToIpAddress(address));
    }

    @Override
    public String allowed() {
      return "localhost, an IP address of this machine, or 0.0.0.0 for all of them";
    }
  }
}
