package io.stillpoint.console.command;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.audit.AuditEvent.Result;
import java.util.Objects;
import java.util.function.Supplier;

/** Records the commands of the shell and the web console in the audit trail (OPS-10). */
public final class AuditLog {
  private AuditLog() {}

  /** Runs a command, and records its start and its end. A crash leaves only the start. */
  public static <T> T run(Actor actor, String command, String arguments, Supplier<T> work) {
    record(actor, command, arguments, Result.STARTED, "");
    try {
      T result = work.get();
      record(actor, command, arguments, Result.DONE, "");
      return result;
    } catch (RuntimeException | Error e) {
      record(actor, command, arguments, resultOf(e), Objects.toString(e.getMessage(), ""));
      throw e;
    }
  }

  private static Result resultOf(Throwable thrown) {
    if (thrown instanceof CommandException command) {
      return command.auditResult();
    }
    return thrown instanceof AdminException.Canceled ? Result.CANCELED : Result.FAILED;
  }

  /** Records one event of a command. */
  public static void record(
      Actor actor, String command, String arguments, Result result, String detail) {
    new AuditEvent(actor, command, SecretMask.maskText(arguments), result)
        .with("detail", SecretMask.maskText(detail))
        .record();
  }
}
