package io.stillpoint.tck.process;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.SecretReference;
import io.stillpoint.tck.mutant.MutantLoader;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Controls a {@link Worker} in a child process. During a mutant run the child uses the mutated
 * classes.
 */
public final class WorkerProcess implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 60;

  private static boolean exiting;

  private final Process process;
  private final BufferedReader responses;
  private final OutputStream commands;

  private WorkerProcess(Process process) {
    this.process = process;
    responses =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    commands = process.getOutputStream();
  }

  /**
   * Builds the arguments of a PostgreSQL worker. They contain a reference to the password, never
   * the password.
   *
   * @param mark the file that records the highest recovery epoch
   */
  public static List<String> postgres(Address address, Path mark) {
    return List.of(
        "postgres",
        mark.toString(),
        address.host(),
        Integer.toString(address.port()),
        address.database(),
        address.user(),
        address.password().toString(),
        address.sslMode(),
        address.sslRootCertificate());
  }

  /** Parses the address from arguments built by {@link #postgres}. */
  public static Address address(String[] arguments) {
    return new Address(
        arguments[2],
        Integer.parseInt(arguments[3]),
        arguments[4],
        arguments[5],
        SecretReference.parse("password", arguments[6]),
        "stillpoint",
        arguments[7],
        arguments[8]);
  }

  /** Starts a worker without waiting for it to be ready. */
  static WorkerProcess launch(List<String> arguments) throws IOException {
    return launch(arguments, MutantLoader.changedClasses(), List.of());
  }

  /**
   * Starts a worker without waiting for it to be ready.
   *
   * @param mutatedClasses a folder to put first on the class path, or null
   * @param options JVM options
   */
  public static WorkerProcess launch(
      List<String> arguments, String mutatedClasses, List<String> options) throws IOException {
    return launch(Worker.class, arguments, mutatedClasses, options);
  }

  /** Starts another program that follows the worker's line protocol. */
  public static WorkerProcess launch(
      Class<?> program, List<String> arguments, String mutatedClasses, List<String> options)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Skipping verification shortens each of the several hundred starts in a soak.
    command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m"));
    command.addAll(options);
    command.add("-cp");
    command.add(
        (mutatedClasses == null ? "" : mutatedClasses + File.pathSeparator)
            + System.getProperty(
                "surefire.test.class.path", System.getProperty("java.class.path")));
    command.add(program.getName());
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.redirectError(ProcessBuilder.Redirect.INHERIT);
    synchronized (WorkerProcess.class) {
      if (exiting) {
        throw new IOException("The run was canceled.");
      }
      return new WorkerProcess(builder.start());
    }
  }

  /** Kills this JVM's child processes, and refuses new workers, which could recreate a database. */
  public static synchronized void killAllForExit() {
    exiting = true;
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
  }

  /** Starts a worker and waits until it is ready. */
  static WorkerProcess start(List<String> arguments) throws Exception {
    WorkerProcess worker = launch(arguments);
    worker.awaitReady();
    return worker;
  }

  public void awaitReady() throws Exception {
    String line = receive();
    if (!"ready".equals(line)) {
      throw new AssertionError("expected 'ready' but the worker printed " + line);
    }
  }

  /** Sends a command without waiting for the response. */
  public void send(String command) throws IOException {
    commands.write((command + "\n").getBytes(StandardCharsets.UTF_8));
    commands.flush();
  }

  /** Waits for the next response. Returns null if the process has exited. */
  public String receive() throws Exception {
    return CompletableFuture.supplyAsync(
            () -> {
              try {
                return responses.readLine();
              } catch (IOException e) {
                return null;
              }
            })
        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  public String call(String command) throws Exception {
    send(command);
    return receive();
  }

  /** Returns whether there is no unread output. */
  public boolean isSilent() throws IOException {
    return !responses.ready();
  }

  /** Waits for the process to exit on its own. */
  public void awaitExit() throws Exception {
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("the worker did not exit");
    }
  }

  /** Returns the exit status. The process must have exited. */
  public int exitStatus() {
    return process.exitValue();
  }

  /** Sends SIGKILL and waits for the process to exit. */
  public void kill() throws Exception {
    process.destroyForcibly();
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("the worker did not exit after SIGKILL");
    }
  }

  /** Sends a signal, such as STOP or CONT. */
  public void signal(String name) throws Exception {
    signal(process.pid(), name);
  }

  /**
   * Sends a signal to a process that the test owns. For STOP, waits until the process has paused.
   */
  public static void signal(long pid, String name) throws Exception {
    Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid)).inheritIO().start();
    if (!kill.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || kill.exitValue() != 0) {
      throw new AssertionError("kill -" + name + " failed");
    }
    if (name.equals("STOP")) {
      Deadline deadline = Deadline.after(Duration.ofSeconds(TIMEOUT_SECONDS));
      while (!isStopped(pid)) {
        if (deadline.hasPassed()) {
          throw new AssertionError("process " + pid + " is still running after SIGSTOP");
        }
      }
    }
  }

  /**
   * Checks every thread, because on a busy machine threads keep running for a while after the
   * signal.
   */
  private static boolean isStopped(long pid) throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
      for (Path thread : threads.toList()) {
        String stat = Files.readString(thread.resolve("stat"));
        if (stat.charAt(stat.lastIndexOf(')') + 2) != 'T') {
          return false;
        }
      }
    } catch (NoSuchFileException e) {
      // A thread exited during the check.
      return false;
    }
    return true;
  }

  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }
}
