package io.stillpoint.console.command;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.support.audit.Actor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses, runs and audits commands, and gives them access to the server's services. Thread-safe.
 *
 * <p>A command's picocli model is built when the command is used, which keeps that cost out of
 * server startup.
 */
public final class Shell {

  /** Inheritable because Gogo may run a command on a thread that it starts itself. */
  private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

  private final Map<String, Class<? extends ShellCommand>> commands = new TreeMap<>();
  private final BundleContext context;
  private final Function<Class<?>, Object> services;

  /**
   * Creates a shell for the given command classes.
   *
   * @param services returns the current service of a type, or null if none is registered
   */
  public Shell(
      List<Class<? extends ShellCommand>> types,
      BundleContext context,
      Function<Class<?>, Object> services) {
    types.forEach(type -> commands.put(type.getAnnotation(Command.class).name(), type));
    this.context = context;
    this.services = services;
  }

  /** Sets the user that the audit log records for commands run by the current thread. */
  public static void setUser(String user) {
    USER.set(user);
  }

  /** Returns the user for whom the current thread runs commands. */
  public static String user() {
    return Optional.ofNullable(USER.get()).orElse("the server");
  }

  static Actor actor() {
    return new Actor("shell", user(), "");
  }

  /** Returns the names of all commands in alphabetical order. */
  public List<String> commandNames() {
    return List.copyOf(commands.keySet());
  }

  /** Returns the console bundle's context. */
  public BundleContext context() {
    return context;
  }

  /** Returns a service if it is currently registered. */
  public <S> Optional<S> findService(Class<S> type) {
    return Optional.ofNullable(type.cast(services.apply(type)));
  }

  /** Returns a service, or fails the command if it is not registered. */
  public <S> S service(Class<S> type) {
    return findService(type)
        .orElseThrow(
            () ->
                CommandException.failed(
                    "The engine is not running. See log/stillpoint.log in the data folder."));
  }

  /**
   * Runs a command and returns its output.
   *
   * @throws CommandException if the arguments are invalid or the command fails
   */
  public String execute(String name, String... arguments) {
    return executeAs(actor(), name, arguments);
  }

  /** Runs a command like {@link #execute}, and audits it under the given actor. */
  public String executeAs(Actor actor, String name, String... arguments) {
    CommandLine parser = parser(name);
    try {
      rejectFlagValues(parser, arguments);
      if (parser.parseArgs(arguments).isUsageHelpRequested()) {
        return parser.getUsageMessage(Ansi.OFF);
      }
      return executeAndAudit(actor, parser.getCommand(), name, String.join(" ", arguments));
    } catch (ParameterException e) {
      CommandLine.Help help = parser.getHelp();
      throw CommandException.usageError(
          e.getMessage() + "\n" + help.fullSynopsis().stripTrailing());
    }
  }

  /** Rejects a value on a flag. picocli would read {@code --dry-run=} as "not a dry run". */
  private static void rejectFlagValues(CommandLine parser, String... arguments) {
    for (String argument : arguments) {
      String[] parts = argument.split("=", 2);
      OptionSpec option = parser.getCommandSpec().optionsMap().get(parts[0]);
      if (parts.length == 2 && option != null && option.typeInfo().isBoolean()) {
        throw new ParameterException(parser, "Option '" + parts[0] + "' does not take a value");
      }
    }
  }

  private String executeAndAudit(Actor actor, ShellCommand command, String name, String arguments) {
    try {
      return command.isReadOnly()
          ? command.execute(this)
          : AuditLog.run(actor, name, arguments, () -> command.execute(this));
    } catch (AdminException e) {
      throw CommandException.failed(e.getMessage());
    }
  }

  /** Returns the names of the commands that help and completion offer. */
  List<String> visibleCommandNames() {
    return commands.keySet().stream()
        .filter(name -> !commands.get(name).getAnnotation(Command.class).hidden())
        .toList();
  }

  /** Returns a parser bound to a new instance of the command. */
  CommandLine parser(String name) {
    if (!commands.containsKey(name)) {
      throw CommandException.failed(
          "Unknown command: " + name + ". Run 'help' to list the commands.");
    }
    return new CommandLine(commands.get(name))
        // picocli would otherwise replace @path with the contents of a file on the server.
        .setExpandAtFiles(false)
        .setOverwrittenOptionsAllowed(true)
        .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
        .registerConverter(long.class, Shell::parseNonNegative);
  }

  private static long parseNonNegative(String text) {
    if (!text.matches("\\d{1,18}")) {
      throw new TypeConversionException("'" + text + "' is not a non-negative integer");
    }
    return Long.parseLong(text);
  }
}
