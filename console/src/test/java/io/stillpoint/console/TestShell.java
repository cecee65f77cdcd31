package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Shell;
import io.stillpoint.plugins.BackendBundles;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;

/** Runs the real commands against stub services, without an OSGi framework. */
final class TestShell {
  private final Shell shell;

  TestShell(Object... services) {
    shell =
        new Shell(
            GogoCommands.COMMANDS,
            null,
            type -> Stream.of(services).filter(type::isInstance).findFirst().orElse(null));
  }

  /**
   * Creates a stub that returns a result by method name and fails on any other method. A result
   * that is an exception is thrown, and an {@link Answer} is computed from the arguments.
   */
  static <S> S stub(Class<S> type, Map<String, ?> results) {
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

  interface Answer {
    Object to(Object[] arguments);
  }

  String run(String line) {
    String[] words = line.split(" ", -1);
    return shell.execute(words[0], Arrays.copyOfRange(words, 1, words.length));
  }

  List<String> complete(String line) {
    return shell.execute("server:complete", line).lines().toList();
  }

  /** Asserts that the output contains the text, ignoring column padding. */
  void assertPrints(String line, String expected) {
    String output = run(line);
    assertTrue(output.replaceAll(" +", " ").contains(expected), output);
  }

  CommandException assertFails(String line) {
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
