package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * COORD-6 rows: a migration is applied atomically and once, even if its runners race, fail or are
 * killed. The interrupted migration is that of {@link MatrixMutants#nextRelease}.
 */
final class MigrationRows {
  private static final String SQLITE_VERSIONS =
      "SELECT group_concat(version) FROM (SELECT version FROM migrations ORDER BY version)";

  private static final String VERSIONS =
      "SELECT string_agg(version::text, ',' ORDER BY version) FROM stillpoint.migrations";

  private MigrationRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    String current = store == Store.SQLITE ? "4" : "8";
    String migrated = current + "," + MatrixMutants.ADDED_MIGRATION;
    rows.add(
        new Row(
            "COORD-6",
            "fresh",
            store,
            null,
            Map.of("versions", current),
            run -> {
              run.client();
              run.observeQuery("versions", store == Store.SQLITE ? SQLITE_VERSIONS : VERSIONS);
            }));
    rows.add(
        new Row(
            "COORD-6",
            "fail-then-rerun",
            store,
            null,
            Map.of("versions", current, "tables of the failed migration", "0", "after", migrated),
            MigrationRows::failedRunner));
    if (store == Store.SQLITE) {
      rows.add(
          new Row(
              "COORD-6",
              "sigkill-then-rerun",
              store,
              null,
              Map.of(
                  "client",
                  "137",
                  "versions",
                  current,
                  "tables of the migration",
                  "0",
                  "after",
                  migrated),
              MigrationRows::killedSqliteRunner));
    } else {
      rows.add(
          new Row(
                  "COORD-6",
                  "concurrent",
                  store,
                  null,
                  Map.of("runners started", "4", "versions", current, "failed transactions", "0"),
                  MigrationRows::runners)
              .onOwnServer());
      rows.add(
          new Row(
                  "COORD-6",
                  "concurrent-control",
                  store,
                  MatrixMutants.noMigrationLock(),
                  Map.of("runners started", "4", "versions", current, "failed transactions", ">0"),
                  MigrationRows::runners)
              .onOwnServer());
      rows.add(
          new Row(
                  "COORD-6",
                  "sigkill-then-rerun",
                  store,
                  null,
                  Map.of(
                      "client",
                      "137",
                      "versions",
                      current,
                      "tables of the migration",
                      "0",
                      "after",
                      migrated),
                  MigrationRows::killedRunner)
              .onOwnServer());
    }
    return rows;
  }

  /**
   * Races four runners on an empty database. The first is held in CREATE SCHEMA until another waits
   * for it, so they overlap. A failed runner retries, so failures are read from PostgreSQL's
   * statistics.
   */
  private static void runners(Run run) throws Exception {
    run.inject(
        "CREATE FUNCTION public.overlap() RETURNS event_trigger LANGUAGE plpgsql AS"
            + " 'BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted"
            + " AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))"
            + " LOOP PERFORM pg_sleep(0.02); END LOOP; END'");
    run.inject(
        "CREATE EVENT TRIGGER overlap ON ddl_command_end WHEN TAG IN ('CREATE SCHEMA')"
            + " EXECUTE FUNCTION public.overlap()");
    List<WorkerProcess> clients = run.clients(4);
    run.observe("runners started", clients.size());
    run.observeQuery("versions", VERSIONS);
    for (WorkerProcess client : clients) {
      client.kill();
    }
    // A session flushes its statistics when it exits.
    run.await(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
            + " AND pid <> pg_backend_pid() AND backend_type = 'client backend'",
        "0");
    run.observeQuery(
        "failed transactions",
        "SELECT xact_rollback FROM pg_stat_database WHERE datname = current_database()");
  }

  /**
   * Runs a migration that always fails. On PostgreSQL that runner keeps retrying while the next one
   * starts.
   */
  private static void failedRunner(Run run) throws Exception {
    Store store = run.row().store();
    String versions = store == Store.SQLITE ? SQLITE_VERSIONS : VERSIONS;
    WorkerProcess client = run.launch(MatrixMutants.failInMigration(store));
    if (!"fails".equals(client.receive())) {
      throw new AssertionError("the migration did not fail");
    }
    run.observeQuery("versions", versions);
    run.observeQuery(
        "tables of the failed migration",
        "SELECT count(*) FROM "
            + (store == Store.SQLITE ? "sqlite_schema WHERE name" : "pg_tables WHERE tablename")
            + " IN ('added_a', 'added_b')");
    if (store == Store.SQLITE) {
      // Release the file for the next process.
      client.kill();
    }
    run.client(MatrixMutants.nextRelease(run.row().store()));
    run.observeQuery("after", versions);
  }

  private static void killedSqliteRunner(Run run) throws Exception {
    WorkerProcess client = run.launch(MatrixMutants.pauseInMigration());
    if (!"paused".equals(client.receive())) {
      throw new AssertionError("the client did not pause");
    }
    client.kill();
    run.observe("client", client.exitStatus());
    run.observeQuery("versions", SQLITE_VERSIONS);
    run.observeQuery(
        "tables of the migration",
        "SELECT count(*) FROM sqlite_schema WHERE name IN ('added_a', 'added_b')");
    run.client(MatrixMutants.nextRelease(run.row().store()));
    run.observeQuery("after", SQLITE_VERSIONS);
  }

  private static void killedRunner(Run run) throws Exception {
    run.inject(
        "CREATE FUNCTION public.hold() RETURNS event_trigger LANGUAGE plpgsql"
            + " SET lock_timeout = 0 AS"
            + " 'BEGIN IF to_regclass(''stillpoint.added_b'') IS NOT NULL THEN"
            + " PERFORM pg_advisory_xact_lock_shared(7); END IF; END'");
    run.inject(
        "CREATE EVENT TRIGGER hold ON ddl_command_end WHEN TAG IN ('CREATE TABLE')"
            + " EXECUTE FUNCTION public.hold()");
    try (var holder = run.connect();
        var lock = holder.createStatement()) {
      lock.execute("SELECT pg_advisory_lock(7)");
      WorkerProcess client = run.launch(MatrixMutants.nextRelease(Store.POSTGRES));
      run.await(
          "SELECT count(*) FROM pg_locks l JOIN pg_stat_activity a USING (pid)"
              + " WHERE l.locktype = 'advisory' AND l.objid = 7 AND NOT l.granted"
              + " AND a.datname = current_database()",
          "1");
      client.kill();
      run.observe("client", client.exitStatus());
    }
    run.await(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
            + " AND pid <> pg_backend_pid() AND backend_type = 'client backend'",
        "0");
    run.observeQuery("versions", VERSIONS);
    run.observeQuery(
        "tables of the migration",
        "SELECT count(*) FROM pg_tables WHERE schemaname = 'stillpoint'"
            + " AND tablename IN ('added_a', 'added_b')");
    run.client(MatrixMutants.nextRelease(run.row().store()));
    run.observeQuery("after", VERSIONS);
  }
}
