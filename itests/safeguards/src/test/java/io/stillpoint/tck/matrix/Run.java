package io.stillpoint.tck.matrix;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.network.TcpProxy;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.tck.mutant.Mutant;
import io.stillpoint.tck.mutant.MutantCompiler;
import io.stillpoint.tck.process.GenericWorker;
import io.stillpoint.tck.process.WorkerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * One execution of a row. Owns a fresh database and the client processes, and collects
 * observations.
 */
final class Run implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Row row;
  private final Path folder;
  private final String mutatedClasses;
  private final ScratchServer server;
  private final String database;

  /** A row has either a reader of SQL or a generic database. The other is null. */
  private final IndependentReader reader;

  private final GenericDatabase genericDatabase;

  /** The epoch file of each client of a generic database. */
  private final Map<WorkerProcess, Path> marks = new HashMap<>();

  private final List<WorkerProcess> clients = new ArrayList<>();
  private final Map<String, String> observations = new LinkedHashMap<>();

  /**
   * Creates the database and compiles the row's mutant, if any.
   *
   * @param folder an empty folder for this run
   * @param forceJdbc whether to read through JDBC even if psql and sqlite3 are installed
   */
  Run(Row row, Path folder, Databases databases, boolean forceJdbc)
      throws IOException, SQLException {
    this.row = row;
    this.server = databases.postgres();
    this.folder = folder;
    if (row.removed() == null || row.removed().edits().isEmpty()) {
      mutatedClasses = null;
    } else {
      MutantCompiler.compile(row.removed(), folder);
      mutatedClasses = folder.resolve("classes").toString();
    }
    genericDatabase = databases.generic(row.store());
    if (genericDatabase != null) {
      database = null;
      reader = null;
    } else if (row.store() == Store.POSTGRES) {
      database = server.create();
      reader = IndependentReader.postgres(server.address(database), forceJdbc);
    } else {
      database = null;
      reader = IndependentReader.sqlite(file(), forceJdbc);
    }
  }

  Row row() {
    return row;
  }

  Map<String, String> observations() {
    return Collections.unmodifiableMap(new LinkedHashMap<>(observations));
  }

  /** Returns the SQLite database file. */
  Path file() {
    return folder.resolve("t.db");
  }

  String database() {
    return database;
  }

  GenericDatabase genericDatabase() {
    return genericDatabase;
  }

  ScratchServer server() {
    return server;
  }

  /** Opens a plain JDBC connection to the PostgreSQL database. */
  Connection connect() throws SQLException {
    return server.connect(database);
  }

  /** Starts a client with the row's mutant, if any, and waits until it is ready. */
  WorkerProcess client() throws Exception {
    return clients(1).get(0);
  }

  /** Starts clients concurrently and waits until all are ready. */
  List<WorkerProcess> clients(int count) throws Exception {
    List<WorkerProcess> started = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      started.add(launch());
    }
    for (WorkerProcess client : started) {
      client.awaitReady();
    }
    return started;
  }

  /** Starts a client with the given mutant and waits until it is ready. */
  WorkerProcess client(Mutant mutant) throws Exception {
    WorkerProcess client = launch(mutant);
    client.awaitReady();
    return client;
  }

  /** Starts clients with the given mutant and waits until all are ready. */
  List<WorkerProcess> clients(int count, Mutant mutant) throws Exception {
    Path mutantFolder = folder.resolve("build" + clients.size());
    MutantCompiler.compile(mutant, mutantFolder);
    List<WorkerProcess> started = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      started.add(launch(address(), mutantFolder.resolve("classes").toString(), List.of()));
    }
    for (WorkerProcess client : started) {
      client.awaitReady();
    }
    return started;
  }

  /** Starts a client with the given mutant, without waiting. */
  WorkerProcess launch(Mutant mutant) throws Exception {
    Path mutantFolder = folder.resolve("build" + clients.size());
    MutantCompiler.compile(mutant, mutantFolder);
    return launch(address(), mutantFolder.resolve("classes").toString(), List.of());
  }

  /** Starts a client without waiting. */
  WorkerProcess launch() throws IOException {
    return launch(address(), mutatedClasses, List.of());
  }

  /** Starts a client that connects through a proxy, without waiting. */
  WorkerProcess launch(TcpProxy proxy) throws IOException {
    return launch(server.through(proxy.port(), database), mutatedClasses, List.of());
  }

  private Address address() {
    return database == null ? null : server.address(database);
  }

  /** Starts a client with a simulated clock offset and waits until it is ready. */
  WorkerProcess clientWithClockOffset(int seconds) throws Exception {
    WorkerProcess client =
        launch(address(), mutatedClasses, List.of("-Dstillpoint.tck.shift=" + seconds));
    client.awaitReady();
    return client;
  }

  private WorkerProcess launch(Address address, String classes, List<String> options)
      throws IOException {
    if (genericDatabase != null) {
      return launchGeneric(folder.resolve("mark" + clients.size()), classes);
    }
    List<String> arguments =
        row.store() == Store.SQLITE
            ? List.of("sqlite", file().toString())
            : WorkerProcess.postgres(address, folder.resolve("mark" + clients.size()));
    WorkerProcess client = WorkerProcess.launch(arguments, classes, options);
    clients.add(client);
    return client;
  }

  private WorkerProcess launchGeneric(Path mark, String classes) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(mark.toString(), row.store().name()));
    arguments.addAll(genericDatabase.settingLines());
    WorkerProcess client = WorkerProcess.launch(GenericWorker.class, arguments, classes, List.of());
    clients.add(client);
    marks.put(client, mark);
    return client;
  }

  /** Kills a client of a generic database, and starts another as the same server. */
  WorkerProcess restart(WorkerProcess client) throws Exception {
    client.kill();
    WorkerProcess next = launchGeneric(marks.get(client), mutatedClasses);
    next.awaitReady();
    return next;
  }

  /** Starts a helper program without waiting. */
  WorkerProcess launch(Class<?> program, List<String> arguments) throws IOException {
    WorkerProcess worker = WorkerProcess.launch(program, arguments, null, List.of());
    clients.add(worker);
    return worker;
  }

  /**
   * Sends a command to all clients, replacing {@code %} with each one's index, then collects the
   * responses.
   */
  static List<String> broadcast(List<WorkerProcess> clients, String command) throws Exception {
    for (int i = 0; i < clients.size(); i++) {
      clients.get(i).send(command.replace("%", Integer.toString(i)));
    }
    List<String> responses = new ArrayList<>();
    for (WorkerProcess client : clients) {
      responses.add(client.receive());
    }
    return responses;
  }

  /** Records the result of a query, run by the independent reader, as an observation. */
  void observeQuery(String label, String sql) throws IOException {
    observations.put(label, reader.query(sql));
  }

  /** Records an observation, such as a client's response or exit status. */
  void observe(String label, String value) {
    observations.put(label, value);
  }

  void observe(String label, long value) {
    observations.put(label, Long.toString(value));
  }

  /** Runs a query without recording its result. */
  String query(String sql) throws IOException {
    return reader.query(sql);
  }

  /** Polls until a query returns the value. */
  void await(String sql, String value) throws IOException {
    Deadline deadline = Deadline.after(TIMEOUT);
    while (!reader.query(sql).equals(value)) {
      if (deadline.hasPassed()) {
        throw new AssertionError(
            "timed out after " + TIMEOUT + " waiting for " + value + ": " + sql);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  /** Copies the SQLite database with the online backup API. */
  Path backup() throws IOException {
    Path copy = folder.resolve("copy.db");
    reader.backup(copy);
    return copy;
  }

  /** Waits until PostgreSQL has recovered from a crash. */
  void awaitServer() throws IOException {
    Deadline deadline = Deadline.after(TIMEOUT);
    while (true) {
      try {
        reader.query("SELECT 1");
        return;
      } catch (IllegalStateException e) {
        if (deadline.hasPassed()) {
          throw e;
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  /** Runs a statement that bypasses the backend, for example to install a trigger. */
  void inject(String sql) throws IOException {
    String output = reader.query(sql);
    if (!output.isEmpty()) {
      throw new IllegalStateException(sql + ": " + output);
    }
  }

  @Override
  public void close() throws IOException, SQLException {
    clients.forEach(WorkerProcess::close);
    if (genericDatabase != null) {
      genericDatabase.clear();
      return;
    }
    reader.close();
    if (database != null) {
      server.drop(database);
    }
    Files.deleteIfExists(file());
  }
}
