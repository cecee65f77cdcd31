package io.stillpoint.support.config;

import io.stillpoint.support.audit.AuditEvent.Result;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/**
 * Publishes what is wrong with one component's configuration, for the {@code configuration} health
 * check (OPS-5). It uses service properties only, because each bundle has its own copy of this
 * class. Problems are sentences that name the key, and must not contain secrets. Thread-safe.
 *
 * <p>The first configuration that a component accepts or rejects is the one it starts with. Each
 * later one is a change, whose result also goes to the audit trail.
 */
public final class ConfigurationStatus implements AutoCloseable {
  /** String: the PID of the configuration. */
  public static final String PID = "stillpoint.configuration.pid";

  /** String: the problem. */
  public static final String PROBLEM = "stillpoint.configuration.problem";

  /** Boolean: whether the component has any valid settings to run on. */
  public static final String USABLE = "stillpoint.configuration.usable";

  /**
   * A key that makes an instance check its configuration without opening its database. The server
   * adds it to a trial.
   */
  public static final String VALIDATE_ONLY = ".validateOnly";

  /** Part of the PID of every trial. */
  public static final String TRIAL_MARK = "~.trial.";

  /**
   * Selects the services of a trial: a temporary instance that tests a changed configuration next
   * to the running one. The engine ignores them.
   */
  public static final String TRIAL_FILTER = "(service.pid=*" + TRIAL_MARK + "*)";

  /**
   * The problem of a listener whose file has lost all its settings. An editor may truncate a file
   * before it saves it, which must not switch off TLS or sign-in.
   */
  public static final String LISTENER_FILE_EMPTY =
      "The file is empty or was deleted. To return to the defaults, write only host=127.0.0.1.";

  private final @Nullable BundleContext context;
  private final String pid;
  private boolean usable;
  private boolean started;
  private @Nullable ServiceRegistration<?> registration;

  /** Creates a status without a problem. With a null context, it publishes nothing. */
  public ConfigurationStatus(@Nullable BundleContext context, String pid) {
    this.context = context;
    this.pid = pid;
  }

  /**
   * Rejects a change with unknown keys. The first configuration may have them, so that an upgrade
   * or a downgrade does not prevent the start.
   *
   * @param unknownKeys the result of {@link SettingValues#unknownKeys}
   * @throws IllegalArgumentException if there are any, and a configuration was accepted before
   */
  public synchronized void requireKnown(Optional<String> unknownKeys) {
    if (usable && unknownKeys.isPresent()) {
      throw new IllegalArgumentException(unknownKeys.get());
    }
  }

  /** Records that the configuration is in effect, apart from any keys that a warning names. */
  public synchronized void accepted(Optional<String> ignoredKeys) {
    usable = true;
    close();
    ignoredKeys.ifPresent(this::publish);
    auditIfChange(Result.DONE, ignoredKeys.orElse(""));
  }

  /** Records that the configuration is not in effect. */
  public synchronized void rejected(String problem) {
    close();
    publish(usable ? withPreviousSettings(problem) : problem);
    auditIfChange(Result.FAILED, problem);
  }

  /** Records what the component must wait for before it can use its first configuration. */
  public synchronized void postponed(String reason) {
    close();
    publish(reason);
  }

  private void auditIfChange(Result result, String detail) {
    if (started) {
      ConfigurationAudit.record("etc/" + pid + ".cfg", result, detail);
    }
    started = true;
  }

  /** Adds to a problem that the running settings were kept. */
  public static String withPreviousSettings(String problem) {
    return problem + (problem.endsWith(".") ? "" : ".") + " The previous settings stay in effect.";
  }

  private void publish(String problem) {
    if (context != null) {
      Map<String, Object> properties = Map.of(PID, pid, PROBLEM, problem, USABLE, usable);
      registration =
          context.registerService(Object.class, this, FrameworkUtil.asDictionary(properties));
    }
  }

  /** Withdraws the problem. */
  @Override
  public synchronized void close() {
    if (registration != null) {
      registration.unregister();
      registration = null;
    }
  }
}
