package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.CommandEnabler;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.Invoker;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.plugins.BackendBundles;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.ComponentServiceObjects;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/** Runs the real commands against stub services, without an OSGi framework. */
public final class TestShell {
  /** The classes of all commands. */
  static final List<Class<? extends ShellCommand>> COMMANDS = findCommands();

  private final Shell shell;
  private final List<Object> services;

  public TestShell(Object... services) {
    this.services = List.of(services);
    shell = create(Shell.class);
    for (Class<? extends ShellCommand> type : COMMANDS) {
      shell.addCommand(new Prototype(type), Map.of(CommandName.PROPERTY, nameOf(type)));
    }
  }

  static String nameOf(Class<? extends ShellCommand> command) {
    return command.getAnnotation(CommandName.class).value();
  }

  private static List<Class<? extends ShellCommand>> findCommands() {
    List<Class<? extends ShellCommand>> commands = new ArrayList<>();
    Path sources = Path.of("src/main/java");
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file).contains("\n@CommandName(")) {
          String name = sources.relativize(file).toString().replace(File.separatorChar, '.');
          commands.add(
              Class.forName(name.replaceFirst("\\.java$", "")).asSubclass(ShellCommand.class));
        }
      }
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
    return commands;
  }

  /** Creates a component and sets its references, as Declarative Services would. */
  public <T> T create(Class<T> component) {
    try {
      T instance = component.getConstructor().newInstance();
      for (Class<?> type = component; type != null; type = type.getSuperclass()) {
        for (Field field : type.getDeclaredFields()) {
          Object reference = referenceFor(field);
          if (reference != null) {
            field.setAccessible(true);
            field.set(instance, reference);
          }
        }
      }
      return instance;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the value of a reference, or null if the field is something else. */
  private Object referenceFor(Field field) {
    if (field.getType() == Optional.class && Modifier.isVolatile(field.getModifiers())) {
      Class<?> service =
          (Class<?>) ((ParameterizedType) field.getGenericType()).getActualTypeArguments()[0];
      return services.stream().filter(service::isInstance).findFirst();
    }
    if (field.getType() == CommandEnabler.class) {
      return new CommandEnabler(
          stub(BundleContext.class, Map.of("getBundle", stub(Bundle.class, Map.of()))),
          stub(ServiceComponentRuntime.class, Map.of("getComponentDescriptionDTOs", List.of())));
    }
    if (field.getType() == Instances.class) {
      return create(Instances.class);
    }
    return field.getType() == Shell.class ? shell : null;
  }

  /** Creates an instance of a command for each request. */
  private final class Prototype implements ComponentServiceObjects<ShellCommand> {
    private final Class<? extends ShellCommand> type;

    Prototype(Class<? extends ShellCommand> type) {
      this.type = type;
    }

    @Override
    public ShellCommand getService() {
      return create(type);
    }

    @Override
    public void ungetService(ShellCommand command) {}

    @Override
    public ServiceReference<ShellCommand> getServiceReference() {
      throw new UnsupportedOperationException();
    }
  }

  /**
   * Creates a stub that returns a result by method name and fails on any other method. A result
   * that is an exception is thrown, and an {@link Answer} is computed from the arguments.
   */
  public static <S> S stub(Class<S> type, Map<String, ?> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              Object result = results.get(method.getName());
              assertTrue(result != null, "unexpected call of " + method);
              if (result instanceof RuntimeException failure) {
                throw failure;
              }
              return result instanceof Answer answer ? answer.to(arguments) : result;
            }));
  }

  /** Returns the service of a server without backend bundles or configured instances. */
  static BackendBundles noBundles() {
    Answer none = arguments -> null;
    return new BackendBundles(
        stub(BundleContext.class, Map.of("getBundles", new Bundle[0])),
        stub(ConfigurationAdmin.class, Map.of("listConfigurations", none)),
        null);
  }

  public interface Answer {
    Object to(Object[] arguments);
  }

  /** Splits a line at the spaces outside double quotes. */
  static String[] words(String line) {
    return Stream.of(line.split(" (?=[^\"]*+(?:\"[^\"]*+\"[^\"]*+)*+$)", -1))
        .map(word -> word.replaceFirst("(?s)^\"(.*)\"$", "$1"))
        .toArray(String[]::new);
  }

  public String run(String line) {
    String[] words = words(line);
    return shell.execute(words[0], Arrays.copyOfRange(words, 1, words.length));
  }

  String runAs(Invoker invoker, String command, String... arguments) {
    return shell.executeAs(invoker, command, arguments);
  }

  List<String> complete(String line) {
    return shell.execute("server:complete", line).lines().toList();
  }

  /** Asserts that the output contains the text, ignoring column padding. */
  public void assertPrints(String line, String expected) {
    String output = run(line);
    assertTrue(output.replaceAll(" +", " ").contains(expected), output);
  }

  public CommandException assertFails(String line) {
    return assertStatus(CommandException.FAILED, line);
  }

  CommandException assertUsageError(String line) {
    return assertStatus(CommandException.USAGE, line);
  }

  private CommandException assertStatus(int status, String line) {
    CommandException failure = assertThrows(CommandException.class, () -> run(line), line);
    assertEquals(status, failure.status(), line);
    return failure;
  }
}
