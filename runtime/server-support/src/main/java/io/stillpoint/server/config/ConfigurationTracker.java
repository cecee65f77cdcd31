package io.stillpoint.server.config;

import io.stillpoint.server.audit.AuditEvent.Result;
import io.stillpoint.support.config.ConfigurationStatus;
import io.stillpoint.support.config.SettingValues;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;

/**
 * Tracks whether a server component has accepted its configuration, and publishes any problem as a
 * {@link ConfigurationStatus} (OPS-5). Thread-safe.
 *
 * <p>The first configuration that a component accepts or rejects is the one it starts with. Each
 * later one is a change, whose result also goes to the audit trail.
 */
public final class ConfigurationTracker implements AutoCloseable {
  /**
   * The problem of a listener whose file has lost all its settings. An editor may truncate a file
   * before it saves it, which must not switch off TLS or sign-in.
   */
  public static final String LISTENER_FILE_EMPTY =
      "The file is empty or was deleted. To return to the defaults, write only host=127.0.0.1.";

  private final ConfigurationStatus status;
  private String source;
  private boolean usable;
  private boolean started;
  private Optional<String> ignored = Optional.empty();

  /** Creates a tracker without a problem. With a null context, it publishes nothing. */
  public ConfigurationTracker(@Nullable BundleContext context, String pid) {
    status = new ConfigurationStatus(context, pid);
    source = "etc/" + pid + ".cfg";
  }

  /**
   * Notes who owns a configuration that has arrived, and returns that owner's name for messages.
   * Only a component whose settings can come from elsewhere than its file needs this.
   */
  public synchronized String received(Map<String, ?> properties) {
    // A deleted configuration has no owner, and is blamed on its last one.
    if (properties.get(ConfigurationProperties.OWNER) instanceof String owner) {
      source = owner;
    }
    return source;
  }

  /**
   * Rejects a change with unknown keys. The first configuration may have them, so that an upgrade
   * or a downgrade does not prevent the start.
   *
   * @param unknownKeys the result of {@link SettingValues#unknownKeys}
   * @throws IllegalArgumentException if a configuration was accepted before, and had other ones
   */
  public synchronized void requireKnown(Optional<String> unknownKeys) {
    if (usable && unknownKeys.isPresent() && !unknownKeys.equals(ignored)) {
      throw new IllegalArgumentException(unknownKeys.get());
    }
  }

  /** Records that the configuration is in effect, apart from any keys that a warning names. */
  public synchronized void accepted(Optional<String> ignoredKeys) {
    usable = true;
    ignored = ignoredKeys;
    close();
    ignoredKeys.ifPresent(this::publish);
    auditIfChange(Result.DONE, ignoredKeys.orElse(""));
  }

  /** Records that the configuration is not in effect. */
  public synchronized void rejected(String problem) {
    publish(usable ? withPreviousSettings(problem) : problem);
    auditIfChange(Result.FAILED, problem);
  }

  /** Records what the component must wait for before it can use its first configuration. */
  public synchronized void postponed(String reason) {
    publish(reason);
  }

  /**
   * Records that the component has given up the settings that it had. The reconciler reports why.
   */
  public synchronized void disabled() {
    usable = false;
    close();
  }

  private void auditIfChange(Result result, String detail) {
    if (started) {
      ConfigurationAudit.record(source, result, detail);
    }
    started = true;
  }

  /** Adds to a problem that the running settings were kept. */
  public static String withPreviousSettings(String problem) {
    return problem + (problem.endsWith(".") ? "" : ".") + " The previous settings stay in effect.";
  }

  private void publish(String problem) {
    status.publish(problem, usable);
  }

  /** Withdraws the problem. */
  @Override
  public void close() {
    status.close();
  }
}
