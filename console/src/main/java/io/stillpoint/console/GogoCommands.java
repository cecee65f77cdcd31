package io.stillpoint.console;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/** Registers a Gogo function for each {@link ShellCommand} service. Thread-safe. */
@Component(service = GogoCommands.class, immediate = true)
public final class GogoCommands {
  private static final Duration REGISTRATION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final Map<String, ServiceRegistration<Function>> functions = new ConcurrentHashMap<>();
  private final BundleContext context;
  private final Shell shell;
  private final List<Object> declaredNames;

  @Activate
  public GogoCommands(
      BundleContext context, @Reference Shell shell, @Reference ServiceComponentRuntime runtime) {
    this.context = context;
    this.shell = shell;
    declaredNames =
        runtime.getComponentDescriptionDTOs(context.getBundle()).stream()
            .map(component -> component.properties.get(CommandName.PROPERTY))
            .filter(Objects::nonNull)
            .toList();
  }

  /** Takes only the service properties, because taking the service would create an instance. */
  @Reference(
      service = ShellCommand.class,
      cardinality = ReferenceCardinality.MULTIPLE,
      policy = ReferencePolicy.DYNAMIC)
  void addCommand(Map<String, ?> command) {
    String name = Shell.nameIn(command);
    // Gogo requires a scope, so "help" is registered as help:help.
    String[] parts = name.split(":", 2);
    Map<String, String> properties =
        Map.of(
            CommandProcessor.COMMAND_SCOPE,
            parts[0],
            CommandProcessor.COMMAND_FUNCTION,
            parts[parts.length - 1]);
    Function function =
        (session, arguments) ->
            shell.execute(name, arguments.stream().map(String::valueOf).toArray(String[]::new));
    functions.put(
        name,
        context.registerService(Function.class, function, FrameworkUtil.asDictionary(properties)));
  }

  void removeCommand(Map<String, ?> command) {
    ServiceRegistration<?> function = functions.remove(Shell.nameIn(command));
    if (function != null) {
      function.unregister();
    }
  }

  /**
   * Waits up to five seconds until all of this bundle's commands can be run. A starting bundle
   * registers them one by one, and a client that came too early would get "Unknown command".
   */
  public void awaitCommands() {
    Wait.until(Deadline.after(REGISTRATION_TIMEOUT), POLL_INTERVAL, this::hasAllCommands);
  }

  private boolean hasAllCommands() {
    return functions.keySet().containsAll(declaredNames)
        && shell.commandNames().containsAll(declaredNames);
  }
}
