package io.stillpoint.tck.harness;

import io.stillpoint.support.concurrent.Threads;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs a task outside the test's JVM or class loader, on the same class path. */
public final class Isolated {
  private static final String DONE = "stillpoint-tck-task-done";
  private static final int TIMEOUT_SECONDS = 300;
  private static final Pattern INHERITED_OPTION =
      Pattern.compile("(-D|-ea|--add-\\w+=|--enable-).*");

  /** The system properties that describe one process, and which a child does not inherit. */
  private static final Pattern OWN_PROPERTY =
      Pattern.compile("java\\.(class\\.path|io\\.tmpdir)|sun\\.java\\.command|jdk\\.module\\..*");

  /** A serializable lambda. Its result must be a serializable value of the JDK's types. */
  @FunctionalInterface
  public interface Task<T> extends Serializable {
    T run() throws Exception;
  }

  private Isolated() {}

  /**
   * Runs a task in a new JVM, and kills that JVM (SIGKILL) as soon as the task returns. The JVM
   * gets the current system properties.
   *
   * @throws AssertionError if the task fails, or does not return within five minutes
   */
  public static <T> T inProcess(Map<String, String> environment, Task<T> task) throws Exception {
    return inProcess(environment, System.getProperties().stringPropertyNames(), task);
  }

  /**
   * Like {@link #inProcess(Map, Task)}, but passes on only the system properties with these names.
   */
  public static <T> T inProcess(
      Map<String, String> environment, Set<String> properties, Task<T> task) throws Exception {
    Path folder = Files.createTempDirectory("stillpoint-tck-child");
    try {
      writeProperties(properties, folder);
      ProcessBuilder builder = new ProcessBuilder(command(write(task, folder)));
      builder.environment().putAll(environment);
      Process child = builder.redirectErrorStream(true).start();
      try {
        FutureTask<Boolean> done = new FutureTask<>(() -> killWhenDone(child));
        Threads.start("stillpoint-tck-child", done);
        if (!done.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw new AssertionError("the child JVM exited with status " + child.waitFor());
        }
      } catch (TimeoutException e) {
        throw new AssertionError("the child JVM still ran after " + TIMEOUT_SECONDS + " s", e);
      } finally {
        child.destroyForcibly().waitFor();
      }
      return result(folder);
    } finally {
      Folders.delete(folder);
    }
  }

  /** Runs a task on new copies of all classes except the JDK's, as a second bundle would. */
  public static <T> T inClassLoader(Task<T> task) throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath()) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    Path folder = Files.createTempDirectory("stillpoint-tck-loader");
    try (URLClassLoader loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      var run = loader.loadClass(Isolated.class.getName()).getDeclaredMethod("run", Path.class);
      run.setAccessible(true);
      FutureTask<Object> call = new FutureTask<>(() -> run.invoke(null, write(task, folder)));
      Thread thread = Threads.create("stillpoint-tck-loader", call);
      thread.setContextClassLoader(loader);
      thread.start();
      call.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return result(folder);
    } finally {
      Folders.delete(folder);
    }
  }

  /** Runs the task in the given folder, and waits to be killed or for the parent to exit. */
  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    try (InputStream in = Files.newInputStream(folder.resolve("properties"))) {
      System.getProperties().load(in);
    }
    run(folder);
    System.out.println(DONE);
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }

  private static void run(Path folder) throws IOException {
    Object result;
    try {
      result = ((Task<?>) read(folder.resolve("task"))).run();
    } catch (Exception | Error e) {
      e.printStackTrace();
      // A new error, because the backend's exception may not be serializable.
      result = new AssertionError(e instanceof AssertionError ? e.getMessage() : e.toString());
    }
    try (var out = new ObjectOutputStream(Files.newOutputStream(folder.resolve("result")))) {
      out.writeObject(result);
    }
  }

  private static boolean killWhenDone(Process child) throws IOException {
    BufferedReader output = child.inputReader();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.contains(DONE)) {
        child.destroyForcibly();
        return true;
      }
      System.out.println("child: " + line);
    }
    return false;
  }

  /**
   * The command line does not suffice: Surefire sets the properties of {@code mvn -D} only after
   * its JVM has started. A file also keeps passwords out of the process list.
   */
  private static void writeProperties(Set<String> names, Path folder) throws IOException {
    Properties inherited = new Properties();
    System.getProperties()
        .forEach((key, value) -> {
          if (key instanceof String name
              && value instanceof String text
              && names.contains(name)
              && !OWN_PROPERTY.matcher(name).matches()) {
            inherited.setProperty(name, text);
          }
        });
    try (OutputStream out = Files.newOutputStream(folder.resolve("properties"))) {
      inherited.store(out, null);
    }
  }

  private static List<String> command(Path folder) throws URISyntaxException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(INHERITED_OPTION.asMatchPredicate())
        .forEach(command::add);
    // A killed JVM leaves its temporary files behind, such as unpacked native libraries.
    command.addAll(List.of("-Djava.io.tmpdir=" + folder, "-XX:-UsePerfData"));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath())));
    command.addAll(List.of(Isolated.class.getName(), folder.toString()));
    return command;
  }

  private static List<String> classPath() throws URISyntaxException {
    List<String> entries = new ArrayList<>();
    if (Thread.currentThread().getContextClassLoader() instanceof URLClassLoader loader) {
      for (URL url : loader.getURLs()) {
        entries.add(Path.of(url.toURI()).toString());
      }
    }
    Stream.of("surefire.test.class.path", "jdk.module.path", "java.class.path")
        .flatMap(key -> Stream.of(System.getProperty(key, "").split(File.pathSeparator)))
        .filter(entry -> !entry.isEmpty())
        .distinct()
        .forEach(entries::add);
    return entries;
  }

  private static Path write(Task<?> task, Path folder) throws IOException {
    try (var out = new ObjectOutputStream(Files.newOutputStream(folder.resolve("task")))) {
      out.writeObject(task);
      return folder;
    } catch (NotSerializableException e) {
      throw new AssertionError("opener() must capture only serializable values: " + e, e);
    }
  }

  private static Object read(Path file) throws IOException, ClassNotFoundException {
    try (var in = new ObjectInputStream(Files.newInputStream(file))) {
      return in.readObject();
    }
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <T> T result(Path folder) throws IOException, ClassNotFoundException {
    Object result = read(folder.resolve("result"));
    if (result instanceof AssertionError failure) {
      throw failure;
    }
    return (T) result;
  }
}
