package io.stillpoint.api.backend;

/**
 * How the server configures an instance, and how the backend answers.
 *
 * <p>For each instance, the server creates a Config Admin configuration with the factory PID {@link
 * BackendProperties#CAPABILITY_PID}. The operator's values are strings, and references to secrets
 * are unresolved. Keys that begin with a dot are the server's: ignore those not described here.
 * Copy the configuration's {@code service.pid} to the properties of each of the instance's
 * services, because the server finds them by it.
 *
 * <p>To report a mistake in a configuration, register any object as a service of the type {@code
 * Object}, with the properties {@link #PROBLEM_PID}, {@link #PROBLEM} and {@link #USABLE}. Do so
 * before you register the storage engine, and unregister both together. If the settings are
 * unusable, register a storage engine nevertheless, as {@link InstanceStatus#FAILED}.
 *
 * @since 1.2
 */
public final class InstanceConfiguration {
  /** The key of the instance's name, to be published as {@link BackendProperties#INSTANCE}. */
  public static final String NAME = "instance";

  /**
   * Occurs in the {@code service.pid} of a trial: a temporary instance with which the server tests
   * settings, possibly beside the running instance of that name. A trial gets no client requests,
   * and need not log its problems. The server rejects the settings if the trial reports any {@link
   * #PROBLEM}.
   */
  public static final String TRIAL_MARK = "~.trial.";

  /**
   * A key of a trial that must not open its database, which an {@link UpdateMode#EXCLUSIVE}
   * instance is using. Check the settings, and register the storage engine with any status.
   */
  public static final String VALIDATE_ONLY = ".validateOnly";

  /** A String property of a problem's service: the {@code service.pid} of the configuration. */
  public static final String PROBLEM_PID = "stillpoint.configuration.pid";

  /** A String property of a problem's service: sentences that name the key, without secrets. */
  public static final String PROBLEM = "stillpoint.configuration.problem";

  /**
   * A Boolean property of a problem's service: whether the instance can run nevertheless, as it can
   * with an unknown key.
   */
  public static final String USABLE = "stillpoint.configuration.usable";

  private InstanceConfiguration() {}
}
