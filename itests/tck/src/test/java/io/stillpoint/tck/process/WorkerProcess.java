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

/** A {@link Worker} in a process of its own, with the mutant's classes if there is one. */
public final class WorkerProcess implements AutoCloseable {
  private static final int SECONDS = 60;

  private final Process process;
  private final BufferedReader answers;
  private final OutputStream commands;

  private WorkerProcess(Process process) {
    this.process = process;
    answers =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    commands = process.getOutputStream();
  }

  /**
   * The arguments of a process that uses a PostgreSQL database. None is a secret: of a password
   * there is the reference.
   *
   * @param mark the file of the highest epoch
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

  /** The address in {@link #postgres}. */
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

  /** Starts a worker, which need not serve yet. */
  static WorkerProcess begin(List<String> arguments) throws IOException {
    return begin(arguments, MutantLoader.changedClasses(), List.of());
  }

  /**
   * Starts a worker, which need not serve yet.
   *
   * @param changed a folder of classes before the others; null for none
   * @param options of its JVM
   */
  public static WorkerProcess begin(List<String> arguments, String changed, List<String> options)
      throws IOException {
    return begin(Worker.class, arguments, changed, options);
  }

  /** The same with another program, which says ready as a worker does. */
  public static WorkerProcess begin(
      Class<?> program, List<String> arguments, String changed, List<String> options)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m", "-cp"));
    command.add(
        (changed == null ? "" : changed + File.pathSeparator)
            + System.getProperty(
                "surefire.test.class.path", System.getProperty("java.class.path")));
    command.add(program.getName());
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.redirectError(ProcessBuilder.Redirect.INHERIT);
    return new WorkerProcess(builder.start());
  }

  /** Starts a worker and waits until it serves. */
  static WorkerProcess start(List<String> arguments) throws Exception {
    WorkerProcess worker = begin(arguments);
    worker.awaitReady();
    return worker;
  }

  public void awaitReady() throws Exception {
    String said = answer();
    if (!"ready".equals(said)) {
      throw new AssertionError("the worker said " + said);
    }
  }

  /** Sends a command; its answer is not waited for. */
  public void send(String command) throws IOException {
    commands.write((command + "\n").getBytes(StandardCharsets.UTF_8));
    commands.flush();
  }

  /** The next answer; null if the process has ended. */
  public String answer() throws Exception {
    return CompletableFuture.supplyAsync(
            () -> {
              try {
                return answers.readLine();
              } catch (IOException e) {
                return null;
              }
            })
        .get(SECONDS, TimeUnit.SECONDS);
  }

  public String ask(String command) throws Exception {
    send(command);
    return answer();
  }

  /** Whether it has not said anything yet that was not read. */
  public boolean isSilent() throws IOException {
    return !answers.ready();
  }

  /** Waits until it has ended by itself. */
  public void awaitEnd() throws Exception {
    if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("a worker that has nothing to do any more lives");
    }
  }

  /** How it ended; it must have. */
  public int exit() {
    return process.exitValue();
  }

  /** kill -9; returns when it has ended. */
  public void kill() throws Exception {
    process.destroyForcibly();
    if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("a killed worker lives");
    }
  }

  /** STOP or CONT. */
  public void signal(String name) throws Exception {
    signal(process.pid(), name);
  }

  /** KILL, STOP or CONT, to a process of the test's own or its server's. */
  public static void signal(long pid, String name) throws Exception {
    Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid)).inheritIO().start();
    if (!kill.waitFor(SECONDS, TimeUnit.SECONDS) || kill.exitValue() != 0) {
      throw new AssertionError("kill -" + name + " failed");
    }
    if (name.equals("STOP")) {
      Deadline deadline = Deadline.after(Duration.ofSeconds(SECONDS));
      while (!isStopped(pid)) {
        if (deadline.hasPassed()) {
          throw new AssertionError("process " + pid + " runs on after kill -STOP");
        }
      }
    }
  }

  /** Its threads run on until one of them has seen the signal, on a busy machine for a while. */
  private static boolean isStopped(long pid) throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
      for (Path thread : threads.toList()) {
        String stat = Files.readString(thread.resolve("stat"));
        if (stat.charAt(stat.lastIndexOf(')') + 2) != 'T') {
          return false;
        }
      }
    } catch (NoSuchFileException e) {
      // A thread has ended meanwhile.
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
