package io.stillpoint.console.command;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.audit.AuditEvent.Result;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Records the commands of the shell and the web console in the audit trail (OPS-10). */
public final class AuditLog {
  /**
   * Matches the value of an option that is named like a secret, and the user part of a URL.
   * Commands take only references to secrets, but an operator may pass a literal by mistake.
   */
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)((?:(?<!\\S)--[\\w-]*(?:secret|password|token|credential)[\\w-]* |(?:secret|password|token|credential|encryptionKey|signature)[\\w-]*=))\\S+|(://)\\S+(?=@)");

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
    new AuditEvent(actor, command, mask(arguments), result).with("detail", mask(detail)).record();
  }

  static String mask(String text) {
    return SECRET.matcher(text).replaceAll("$1$2***");
  }
}
