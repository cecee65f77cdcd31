package io.stillpoint.console.command;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Permission;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Base class of shell commands. To add a command, write one subclass:
 *
 * <pre>
 * &#64;Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
 * &#64;CommandName("table:count")
 * &#64;Command(header = "Counts the tables.", footer = "  table:count")
 * public final class TableCount extends ReadOnlyCommand {
 *   &#64;Reference volatile Optional&lt;Tables&gt; tableService;
 *
 *   &#64;Override
 *   protected String execute() {
 *     return Formats.count(require(tableService).names().size(), "table");
 *   }
 * }
 * </pre>
 *
 * <p>The prototype scope gives each invocation its own instance. Declarative Services sets the
 * instance's references (see {@link Services}), and picocli sets its options and parameters. Do not
 * extend another command: its name would be inherited. {@link CommandEnabler} enables the
 * component.
 *
 * <p>In a subclass's {@link Command} annotation, {@code header} is the one-line summary that {@code
 * help} lists and {@code footer} holds the examples. {@link Complete} completes an argument
 * according to its {@code paramLabel}.
 */
@Command(
    synopsisHeading = "Usage: ",
    descriptionHeading = "%n",
    parameterListHeading = "%nArguments:%n",
    optionListHeading = "%nOptions:%n",
    footerHeading = "%nExamples:%n",
    usageHelpWidth = 100)
public abstract class ShellCommand {
  @Spec CommandSpec spec;

  /** Set by the shell before it runs the command. */
  @Nullable Invoker invoker;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  /**
   * Runs the command and returns the text for standard output.
   *
   * @throws CommandException if the command fails
   * @throws AdminException if the engine rejects the operation
   */
  protected abstract String execute();

  /**
   * Throws a {@link #usageError} for arguments that must not reach the audit trail. Runs before the
   * invoker is authorized, so it must use no service.
   */
  protected void checkArguments() {}

  /**
   * Returns whether the arguments or errors may quote items. The shell then audits only a refusal,
   * without the arguments, and the service that the command calls must audit the rest.
   */
  protected boolean quotesItems() {
    return false;
  }

  /** Returns whether this invocation changes nothing and is therefore not audited. */
  protected boolean isReadOnly() {
    return false;
  }

  /**
   * Returns what this invocation needs besides a role. A change needs the grant {@code
   * --edit-items} unless its command declares otherwise, here or with {@link NeedsNoGrant}. For
   * example, whoever can move a table to a database of their own can edit its items there.
   *
   * <p>A command that is given a {@link Path} runs only locally, without saying so here.
   */
  protected Set<Permission> requiredGrants() {
    return isReadOnly() || getClass().isAnnotationPresent(NeedsNoGrant.class)
        ? Set.of()
        : Permission.ITEM_ACCESS;
  }

  /** Returns who runs the command. */
  protected final Invoker invoker() {
    return Objects.requireNonNull(invoker);
  }

  /** Creates the error for invalid arguments, which the shell prints with the synopsis. */
  protected final ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
