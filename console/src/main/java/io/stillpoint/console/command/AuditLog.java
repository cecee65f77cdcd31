package io.stillpoint.console.command;

import io.stillpoint.engine.admin.AdminException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ParameterException;

/** Records operator actions from the shell and the web console (OPS-7). */
public final class AuditLog {
  /** A dedicated logger, so that operators can route the audit trail separately. */
  private static final Logger LOG = LoggerFactory.getLogger("stillpoint.audit");

  private AuditLog() {}

  /**
   * Runs an action and logs one line with its outcome.
   *
   * @param action the equivalent shell command, which must not contain a secret
   */
  public static <T> T run(String action, String user, Supplier<T> work) {
    String outcome = "failed";
    try {
      T result = work.get();
      outcome = "done";
      return result;
    } catch (AdminException | CommandException | ParameterException e) {
      outcome = "refused: " + e.getMessage();
      throw e;
    } finally {
      record(action, outcome, user);
    }
  }

  /** Logs an action that has already ended. */
  public static void record(String action, String outcome, String user) {
    LOG.info(
        "{}", String.join(" | ", action, outcome, "by " + user).replaceAll("\\p{Cntrl}+", " "));
  }
}
