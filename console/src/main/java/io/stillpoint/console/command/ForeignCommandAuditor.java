package io.stillpoint.console.command;

import io.stillpoint.server.audit.AuditEvent.Result;
import org.apache.felix.gogo.runtime.CommandNotFoundException;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.CommandSessionListener;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Audits the commands that other bundles add to Gogo, such as {@code scr:disable}. They bypass the
 * {@link Shell}, and do not tell whether they change something.
 */
@Component
public final class ForeignCommandAuditor implements CommandSessionListener {
  @Reference Shell shell;

  @Override
  public void beforeExecute(CommandSession session, CharSequence line) {}

  @Override
  public void afterExecute(CommandSession session, CharSequence line, Exception failure) {
    // The arguments of a mistyped partiql:run would quote items.
    boolean unknown = failure instanceof CommandNotFoundException;
    record(unknown ? line.toString().strip().split("\\s", 2)[0] : line, Result.FAILED);
  }

  @Override
  public void afterExecute(CommandSession session, CharSequence line, Object result) {
    record(line, Result.DONE);
  }

  private void record(CharSequence line, Result result) {
    String[] words = line.toString().strip().split("\\s+", 2);
    String name = words[0].replaceAll("['\"]", "");
    if (name.matches("\\w+:\\w+") && !shell.hasCommand(name)) {
      AuditLog.record(Shell.invoker().actor(), name, words.length > 1 ? words[1] : "", result, "");
    }
  }
}
