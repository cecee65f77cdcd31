package io.stillpoint.tck.process;

import static io.stillpoint.tck.snapshot.ContractAssertions.require;
import static io.stillpoint.tck.snapshot.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.postgres.TestServer;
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
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteDataSource;

/**
 * Processes that share one database, or have one SQLite file after each other; what came of them is
 * read afterwards by a plain connection. Workers are killed at each step in turn, from one on that
 * the seed chooses; {@code -Dstillpoint.workerKills=N} kills more often.
 */
class ProcessesTest {
  private static final int KILLS = Integer.getInteger("stillpoint.workerKills", 3);
  private static final int PROCESSES = 8;
  private static final int JOBS = 400;
  private static final int WINS = 20;

  /** Where a worker is killed: what it was told last, and whether it had answered. */
  private enum Step {
    RECORD_ANSWERED,
    CLAIM_ANSWERED,
    RECORD_SENT,
    COMPLETE_SENT,
    PROGRESS_ANSWERED,
    COMPLETE_ANSWERED
  }

  /** Reads one number. */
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
    return WorkerProcess.postgres(TestServer.address(database), folder.resolve(mark));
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
  void onSqliteAKilledWorkersJobHasItsEffectOnce() throws Exception {
    killed(sqlite(), this::sqliteNumber);
  }

  @Test
  @Tag("kills")
  @Tag("COORD-5")
  void onPostgresAKilledWorkersJobHasItsEffectOnce() throws Exception {
    killed(postgres("mark"), this::postgresNumber);
  }

  /** Each worker ends the job of the killed one before it, and is killed at its own. */
  private static void killed(List<String> instance, Reader reader) throws Exception {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("ProcessesTest: -Dstillpoint.seed=" + seed);
    int first = new Random(seed).nextInt(Step.values().length);
    WorkerProcess worker = WorkerProcess.start(instance);
    try {
      for (int i = 0; i < KILLS; i++) {
        Step step = Step.values()[(first + i) % Step.values().length];
        String job = "job" + i;
        assertEquals("true", worker.ask("add " + job));
        killAt(worker, job, step);
        worker = WorkerProcess.start(instance);
        finish(worker, job, step);
      }
    } finally {
      worker.close();
    }
    requireEqual(
        "COORD-5/all-ended",
        "every killed worker's job is ended by another",
        (long) KILLS,
        reader.number("SELECT count(*) FROM jobs WHERE state = 'DONE'"));
    requireEqual(
        "COORD-5/effect-once",
        "each job's effect is in the ledger once",
        List.of((long) KILLS, (long) KILLS),
        List.of(
            reader.number("SELECT count(*) FROM owned_actions"),
            reader.number("SELECT count(DISTINCT subject) FROM owned_actions")));
  }

  private static void killAt(WorkerProcess worker, String job, Step step) throws Exception {
    assertEquals(job, worker.ask("claim"));
    if (step != Step.CLAIM_ANSWERED) {
      assertEquals("HELD", worker.ask("progress"));
    }
    switch (step) {
      case CLAIM_ANSWERED, PROGRESS_ANSWERED -> {}
      case RECORD_SENT -> worker.send("record");
      case RECORD_ANSWERED -> assertEquals("RECORDED", worker.ask("record"));
      case COMPLETE_SENT -> {
        assertEquals("RECORDED", worker.ask("record"));
        worker.send("complete");
      }
      case COMPLETE_ANSWERED -> {
        assertEquals("RECORDED", worker.ask("record"));
        assertEquals("true", worker.ask("complete"));
      }
    }
    worker.kill();
  }

  private static void finish(WorkerProcess worker, String job, Step step) throws Exception {
    String state = worker.ask("state " + job);
    if (state.equals("DONE")) {
      require(
          "COORD-5/acknowledged",
          "only a completion that was sent ends a job",
          step == Step.COMPLETE_SENT || step == Step.COMPLETE_ANSWERED,
          () -> step + " and DONE");
      return;
    }
    require(
        "COORD-5/acknowledged",
        "a completion that was answered is there",
        step != Step.COMPLETE_ANSWERED,
        () -> step + " and " + state);
    assertEquals(job, worker.ask("claim"), "the killed worker's job is claimed by the next");
    worker.ask("record");
    assertEquals("true", worker.ask("complete"));
  }

  @Test
  @Tag("COORD-4")
  @Tag("COORD-5")
  void aFrozenWorkerThatWakesChangesNothing() throws Exception {
    try (WorkerProcess frozen = WorkerProcess.start(postgres("first"));
        WorkerProcess next = WorkerProcess.start(postgres("second"))) {
      frozen.ask("add job");
      assertEquals("job", frozen.ask("claim"));
      frozen.signal("STOP");
      frozen.send("record");
      frozen.send("progress");
      frozen.send("complete");
      assertEquals("job", next.ask("claim"));
      assertEquals("HELD", next.ask("progress"));
      frozen.signal("CONT");
      requireEqual(
          "COORD-4/woken",
          "a worker that was frozen and taken over records, keeps and completes nothing",
          List.of("FENCED", "FENCED", "false"),
          List.of(frozen.answer(), frozen.answer(), frozen.answer()));
      assertEquals("RECORDED", next.ask("record"));
      assertEquals("true", next.ask("complete"));
    }
    assertEquals(1, postgresNumber("SELECT count(*) FROM owned_actions WHERE generation = 2"));
    assertEquals(1, postgresNumber("SELECT count(*) FROM owned_actions"));
  }

  @Test
  @Tag("COORD-5")
  void eightProcessesCompleteEachJobOnce() throws Exception {
    try (WorkerProcess first = WorkerProcess.start(postgres("first"))) {
      for (int i = 0; i < JOBS; i++) {
        first.ask("add job" + i);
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
  void ofEightProcessesOneBeginsAnOperation() throws Exception {
    List<String> begun = race(null, i -> "intent key" + i + " scope");
    requireEqual(
        "COORD-3/processes",
        "of operations that begin at once in a scope one is created and seven are refused",
        List.of(1, PROCESSES - 1),
        List.of(Collections.frequency(begun, "Created"), Collections.frequency(begun, "Busy")));
    assertEquals(1, postgresNumber("SELECT count(*) FROM intents"));
  }

  @Test
  @Tag("COORD-4")
  void ofEightProcessesOneTakesOver() throws Exception {
    try (WorkerProcess first = WorkerProcess.start(postgres("first"))) {
      assertEquals("Won", first.ask("begin r"));
    }
    List<String> takings = race("see r", i -> "takeover");
    requireEqual(
        "COORD-4/processes",
        "of processes that replace the same owner at once one wins",
        List.of(1, PROCESSES - 1),
        List.of(Collections.frequency(takings, "Won"), Collections.frequency(takings, "Lost")));
    assertEquals(2, postgresNumber("SELECT generation FROM owners WHERE resource = 'r'"));
  }

  @Test
  @Tag("COORD-1")
  void eightProcessesLoseNoUpdate() throws Exception {
    try (WorkerProcess first = WorkerProcess.start(postgres("first"))) {
      first.ask("counter k");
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
   * Runs a command in processes that are released together.
   *
   * @param before what each is told first; null for nothing
   */
  private List<String> race(String before, IntFunction<String> command) throws Exception {
    List<WorkerProcess> workers = new ArrayList<>();
    try {
      for (int i = 0; i < PROCESSES; i++) {
        workers.add(WorkerProcess.begin(postgres("mark" + i)));
      }
      for (WorkerProcess worker : workers) {
        worker.awaitReady();
        if (before != null) {
          worker.ask(before);
        }
      }
      for (int i = 0; i < PROCESSES; i++) {
        workers.get(i).send(command.apply(i));
      }
      List<String> answers = new ArrayList<>();
      for (WorkerProcess worker : workers) {
        answers.add(worker.answer());
      }
      return answers;
    } finally {
      workers.forEach(WorkerProcess::close);
    }
  }
}
