package io.stillpoint.tck.process;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.TestAddresses;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteDataSource;

/**
 * Tests coordination between processes that share a PostgreSQL database or successively own a
 * SQLite file, and verifies the result through plain JDBC. The seed selects the step of the first
 * kill; {@code -Dstillpoint.workerKills=N} sets the number of kills.
 */
@Tag("ci")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
class ProcessesTest {

  private static final int PROCESSES = 8;
  private static final int JOBS = 400;
  private static final int WINS = 20;

  /** The point at which a worker is killed: its last command, and whether it had responded. */
  private enum Step {
    RECORD_ACKNOWLEDGED,
    CLAIM_ACKNOWLEDGED,
    RECORD_SENT,
    COMPLETE_SENT,
    PROGRESS_ACKNOWLEDGED,
    COMPLETE_ACKNOWLEDGED
  }

  /** Runs a query that returns one number. */
  private interface Reader {
    long number(String sql) throws SQLException;
  }

  @TempDir Path folder;
  private String database;

  @AfterEach
  void drop() {
    if (database != null) {
      TestServer.dropDatabase(database);
    }
  }

  private List<String> sqlite() {
    return List.of("sqlite", folder.resolve("t.db").toString());
  }

  private List<String> postgres(String mark) {
    if (database == null) {
      database = TestServer.createDatabase();
    }
    return WorkerProcess.postgres(TestAddresses.of(database), folder.resolve(mark));
  }

  private long sqliteNumber(String sql) throws SQLException {
    SQLiteDataSource source = new SQLiteDataSource();
    source.setUrl("jdbc:sqlite:" + folder.resolve("t.db"));
    try (Connection connection = source.getConnection()) {
      return number(connection, sql);
    }
  }

  private long postgresNumber(String sql) throws SQLException {
    try (Connection connection = TestServer.connect(database)) {
      connection.setSchema("stillpoint");
      return number(connection, sql);
    }
  }

  private static long number(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  @Test
  @Tag("kills")
  @Tag("COORD-5")
  void killedJobTakesEffectOnceOnSqlite() throws Exception {
    killWorkersInTurn(sqlite(), this::sqliteNumber);
  }

  @Test
  @Tag("kills")
  @Tag("COORD-5")
  void killedJobTakesEffectOnceOnPostgres() throws Exception {
    killWorkersInTurn(postgres("mark"), this::postgresNumber);
  }

  /** Runs a chain of workers. Each finishes its predecessor's job and is killed during its own. */
  private static void killWorkersInTurn(List<String> instance, Reader reader) throws Exception {
    int kills = Integer.getInteger("stillpoint.workerKills", 1);
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("ProcessesTest: -Dstillpoint.seed=" + seed);
    int first = new Random(seed).nextInt(Step.values().length);
    WorkerProcess worker = WorkerProcess.start(instance);
    try {
      for (int i = 0; i < kills; i++) {
        Step step = Step.values()[(first + i) % Step.values().length];
        String job = "job" + i;
        assertEquals("true", worker.call("add " + job));
        killAt(worker, job, step);
        worker = WorkerProcess.start(instance);
        finish(worker, job, step);
      }
    } finally {
      worker.close();
    }
    requireEqual(
        "COORD-5/all-ended",
        "another worker completes each killed worker's job",
        (long) kills,
        reader.number("SELECT count(*) FROM jobs WHERE state = 'DONE'"));
    requireEqual(
        "COORD-5/effect-once",
        "each job's effect is in the ledger once",
        List.of((long) kills, (long) kills),
        List.of(
            reader.number("SELECT count(*) FROM owned_actions"),
            reader.number("SELECT count(DISTINCT subject) FROM owned_actions")));
  }

  private static void killAt(WorkerProcess worker, String job, Step step) throws Exception {
    assertEquals(job, worker.call("claim"));
    if (step != Step.CLAIM_ACKNOWLEDGED) {
      assertEquals("HELD", worker.call("progress"));
    }
    switch (step) {
      case CLAIM_ACKNOWLEDGED, PROGRESS_ACKNOWLEDGED -> {}
      case RECORD_SENT -> worker.send("record");
      case RECORD_ACKNOWLEDGED -> assertEquals("RECORDED", worker.call("record"));
      case COMPLETE_SENT -> {
        assertEquals("RECORDED", worker.call("record"));
        worker.send("complete");
      }
      case COMPLETE_ACKNOWLEDGED -> {
        assertEquals("RECORDED", worker.call("record"));
        assertEquals("true", worker.call("complete"));
      }
    }
    worker.kill();
  }

  private static void finish(WorkerProcess worker, String job, Step step) throws Exception {
    String state = worker.call("state " + job);
    if (state.equals("DONE")) {
      require(
          "COORD-5/acknowledged",
          "a job is DONE only if its completion was sent",
          step == Step.COMPLETE_SENT || step == Step.COMPLETE_ACKNOWLEDGED,
          () -> step + " and DONE");
      return;
    }
    require(
        "COORD-5/acknowledged",
        "an acknowledged completion is durable",
        step != Step.COMPLETE_ACKNOWLEDGED,
        () -> step + " and " + state);
    assertEquals(job, worker.call("claim"), "the killed worker's job is claimed by the next");
    worker.call("record");
    assertEquals("true", worker.call("complete"));
  }

  @Test
  @Tag("COORD-4")
  @Tag("COORD-5")
  void fencesPausedWorkerAfterTakeover() throws Exception {
    try (WorkerProcess paused = WorkerProcess.start(postgres("first"));
        WorkerProcess next = WorkerProcess.start(postgres("second"))) {
      paused.call("add job");
      assertEquals("job", paused.call("claim"));
      paused.signal("STOP");
      paused.send("record");
      paused.send("progress");
      paused.send("complete");
      assertEquals("job", next.call("claim"));
      assertEquals("HELD", next.call("progress"));
      paused.signal("CONT");
      requireEqual(
          "COORD-4/woken",
          "a worker that resumes after a takeover cannot record, checkpoint or complete",
          List.of("FENCED", "FENCED", "false"),
          List.of(paused.receive(), paused.receive(), paused.receive()));
      assertEquals("RECORDED", next.call("record"));
      assertEquals("true", next.call("complete"));
    }
    assertEquals(1, postgresNumber("SELECT count(*) FROM owned_actions WHERE generation = 2"));
    assertEquals(1, postgresNumber("SELECT count(*) FROM owned_actions"));
  }

  @Test
  @Tag("COORD-5")
  @Tag("slow")
  void eightProcessesCompleteEachJobOnce() throws Exception {
    try (WorkerProcess first = WorkerProcess.start(postgres("first"))) {
      for (int i = 0; i < JOBS; i++) {
        first.call("add job" + i);
      }
    }
    int done = race(null, i -> "drain").stream().mapToInt(Integer::parseInt).sum();
    requireEqual("COORD-5/processes", "every job is completed, none twice", JOBS, done);
    requireEqual(
        "COORD-5/processes-claimed",
        "no job is claimed twice",
        List.of((long) JOBS, 0L),
        List.of(
            postgresNumber("SELECT count(*) FROM owned_actions"),
            postgresNumber("SELECT count(*) FROM jobs WHERE state <> 'DONE' OR generation <> 1")));
  }

  @Test
  @Tag("COORD-3")
  @Tag("slow")
  void oneOfEightProcessesBeginsIntent() throws Exception {
    List<String> results = race(null, i -> "intent key" + i + " scope");
    requireEqual(
        "COORD-3/processes",
        "one of eight concurrent intents in a scope is created and seven are rejected",
        List.of(1, PROCESSES - 1),
        List.of(Collections.frequency(results, "Created"), Collections.frequency(results, "Busy")));
    assertEquals(1, postgresNumber("SELECT count(*) FROM intents"));
  }

  @Test
  @Tag("COORD-4")
  @Tag("slow")
  void oneOfEightProcessesTakesOver() throws Exception {
    try (WorkerProcess first = WorkerProcess.start(postgres("first"))) {
      assertEquals("Won", first.call("begin r"));
    }
    List<String> results = race("see r", i -> "takeover");
    requireEqual(
        "COORD-4/processes",
        "exactly one concurrent takeover succeeds",
        List.of(1, PROCESSES - 1),
        List.of(Collections.frequency(results, "Won"), Collections.frequency(results, "Lost")));
    assertEquals(2, postgresNumber("SELECT generation FROM owners WHERE resource = 'r'"));
  }

  @Test
  @Tag("COORD-1")
  @Tag("slow")
  void eightProcessesLoseNoUpdate() throws Exception {
    try (WorkerProcess first = WorkerProcess.start(postgres("first"))) {
      first.call("counter k");
    }
    List<String> lost = race(null, i -> "count k " + WINS);
    requireEqual(
        "COORD-1/none-lost",
        "every accepted update is in the row",
        (long) PROCESSES * WINS,
        postgresNumber(
            "SELECT convert_from(value, 'UTF8')::bigint FROM revisions WHERE key = 'k'"));
    requireEqual(
        "COORD-1/ledger",
        "the ledger has each accepted update once",
        PROCESSES * WINS + 1L,
        postgresNumber("SELECT count(*) FROM revision_ledger WHERE key = 'k'"));
    assertEquals(PROCESSES, lost.size());
  }

  /**
   * Runs a command concurrently in several processes.
   *
   * @param setup a command that each process runs first, or null
   */
  private List<String> race(String setup, IntFunction<String> command) throws Exception {
    List<WorkerProcess> workers = new ArrayList<>();
    try {
      for (int i = 0; i < PROCESSES; i++) {
        workers.add(WorkerProcess.launch(postgres("mark" + i)));
      }
      for (WorkerProcess worker : workers) {
        worker.awaitReady();
        if (setup != null) {
          worker.call(setup);
        }
      }
      for (int i = 0; i < PROCESSES; i++) {
        workers.get(i).send(command.apply(i));
      }
      List<String> responses = new ArrayList<>();
      for (WorkerProcess worker : workers) {
        responses.add(worker.receive());
      }
      return responses;
    } finally {
      workers.forEach(WorkerProcess::close);
    }
  }
}
