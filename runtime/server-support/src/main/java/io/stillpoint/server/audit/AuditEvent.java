package io.stillpoint.server.audit;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds one record of the audit trail; docs/operating/audit.md lists the fields. Values may come
 * from an attacker, but must not be secrets or item data. Not thread-safe.
 *
 * <p>Each bundle has its own copy of this class, so an event reaches the launcher as the only
 * argument of a log message: a {@code Map<String, String>}.
 */
public final class AuditEvent {
  /** The logger for changes and denials. */
  public static final String LOGGER = "stillpoint.audit";

  /** The logger for data requests. */
  public static final String DATA_LOGGER = LOGGER + ".data";

  private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
  private static final Logger DATA_LOG = LoggerFactory.getLogger(DATA_LOGGER);
  private static final int MAX_VALUE_LENGTH = 4_096;

  /** How an action ended. */
  public enum Result {
    /** A command began. A second event follows when it ends. */
    STARTED,
    DONE,
    FAILED,
    /** An operator canceled the command's work while it ran. */
    CANCELED,
    /** The server cannot tell whether the action took effect. */
    UNKNOWN,
    /** The actor was not authenticated or not authorized. */
    DENIED;

    /** Returns whether the fields of a recorded event have this result. */
    public boolean isIn(Map<String, String> fields) {
      return code().equals(fields.get("result"));
    }

    private String code() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Map<String, String> fields = new LinkedHashMap<>();

  /** Starts an event. The resource is empty if there is none, or it is unknown. */
  public AuditEvent(Actor actor, String action, String resource, Result result) {
    with("source", actor.source()).with("user", actor.user()).with("address", actor.address());
    with("action", action).with("resource", resource);
    with("result", result.code());
  }

  /** Adds a field unless its value is empty. A long value is cut off. */
  public AuditEvent with(String name, String value) {
    if (!value.isEmpty()) {
      fields.put(name, cut(value, MAX_VALUE_LENGTH));
    }
    return this;
  }

  /** Replaces the characters beyond a length with three dots. */
  public static String cut(String value, int length) {
    return value.length() > length ? value.substring(0, length) + "..." : value;
  }

  /** Writes a change or a denial. Returns once the operating system has it. */
  public void record() {
    LOG.info("{}", fields);
  }

  /** Writes a data request, to a separate file so that it cannot displace the other records. */
  public void recordData() {
    DATA_LOG.info("{}", fields);
  }
}
