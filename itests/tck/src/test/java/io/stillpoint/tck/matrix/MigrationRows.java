package io.stillpoint.tck.matrix;

import io.stillpoint.tck.process.WorkerProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** COORD-6: a migration is applied whole and once, whoever runs it and whatever becomes of them. */
final class MigrationRows {
  private static final String SQLITE_VERSIONS =
      "SELECT group_concat(version) FROM (SELECT version FROM migrations ORDER BY version)";

  private static final String VERSIONS =
      "SELECT string_agg(version::text, ',' ORDER BY version) FROM stillpoint.migrations";

  private MigrationRows() {}

  static List<Row> of(Store store) {
    List<Row> rows = new ArrayList<>();
    rows.add(
        new Row(
            "COORD-6",
            "fresh",
            store,
            null,
            false,
            Map.of("versions", store == Store.SQLITE ? "1,2" : "1,2,3,4"),
            run -> {
              run.client();
              run.read("versions", store == Store.SQLITE ? SQLITE_VERSIONS : VERSIONS);
            }));
    rows.add(
        new Row(
            "COORD-6",
            "fail-then-rerun",
            store,
            null,
            false,
            store == Store.SQLITE
                ? Map.of("versions", "1", "tables of it", "0", "after", "1,2")
                : Map.of("versions", "1,2", "tables of it", "0", "after", "1,2,3,4"),
            MigrationRows::failedRunner));
    if (store == Store.SQLITE) {
      rows.add(
          new Row(
              "COORD-6",
              "sigkill-then-rerun",
              store,
              null,
              false,
              Map.of("client", "137", "versions", "1", "tables of 2", "0", "after", "1,2"),
              MigrationRows::killedSqliteRunner));
    } else {
      rows.add(
          new Row(
                  "COORD-6",
                  "concurrent",
                  store,
                  null,
                  false,
                  Map.of(
                      "runners that serve", "4", "versions", "1,2,3,4", "failed transactions", "0"),
                  MigrationRows::runners)
              .onOwnServer());
      rows.add(
          new Row(
                  "COORD-6",
                  "concurrent-control",
                  store,
                  MatrixMutants.migrationsLock(),
                  false,
                  Map.of(
                      "runners that serve",
                      "4",
                      "versions",
                      "1,2,3,4",
                      "failed transactions",
                      ">0"),
                  MigrationRows::runners)
              .onOwnServer());
      rows.add(
          new Row(
                  "COORD-6",
                  "sigkill-then-rerun",
                  store,
                  null,
                  true,
                  Map.of(
                      "client", "137", "versions", "1,2", "tables of 3", "0", "after", "1,2,3,4"),
                  MigrationRows::killedRunner)
              .onOwnServer());
    }
    return rows;
  }

  /**
   * Four runners on an empty database, held together at the first table that one makes. One that
   * fails tries again and serves in the end, so failures are counted by the server.
   */
  private static void runners(Run run) throws Exception {
    run.inject(
        "CREATE FUNCTION public.slow() RETURNS event_trigger LANGUAGE plpgsql AS"
            + " 'BEGIN PERFORM pg_sleep(0.3); END'");
    run.inject(
        "CREATE EVENT TRIGGER slow ON ddl_command_end WHEN TAG IN ('CREATE SCHEMA')"
            + " EXECUTE FUNCTION public.slow()");
    List<WorkerProcess> clients = run.clients(4);
    run.said("runners that serve", clients.size());
    run.read("versions", VERSIONS);
    for (WorkerProcess client : clients) {
      client.kill();
    }
    // What a session did is counted when it has ended.
    run.await(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
            + " AND pid <> pg_backend_pid() AND backend_type = 'client backend'",
        "0");
    run.read(
        "failed transactions",
        "SELECT xact_rollback FROM pg_stat_database WHERE datname = current_database()");
  }

  /** The runner fails as often as it tries; on PostgreSQL it goes on doing so beside the next. */
  private static void failedRunner(Run run) throws Exception {
    Store store = run.row().store();
    String versions = store == Store.SQLITE ? SQLITE_VERSIONS : VERSIONS;
    WorkerProcess client = run.begin(MatrixMutants.failsInMigration(store));
    if (!"fails".equals(client.answer())) {
      throw new AssertionError("the migration does not fail");
    }
    run.read("versions", versions);
    run.read(
        "tables of it",
        "SELECT count(*) FROM "
            + (store == Store.SQLITE ? "sqlite_schema WHERE name" : "pg_tables WHERE tablename")
            + " IN ('recovery_epoch', 'owners', 'jobs')");
    if (store == Store.SQLITE) {
      // The file has one owner.
      client.kill();
    }
    run.client();
    run.read("after", versions);
  }

  private static void killedSqliteRunner(Run run) throws Exception {
    WorkerProcess client = run.begin(MatrixMutants.standsInMigration2());
    if (!"stands".equals(client.answer())) {
      throw new AssertionError("the client does not stand still");
    }
    client.kill();
    run.said("client", client.exit());
    run.read("versions", SQLITE_VERSIONS);
    run.read(
        "tables of 2",
        "SELECT count(*) FROM sqlite_schema WHERE name IN ('recovery_epoch', 'owners', 'jobs')");
    run.client();
    run.read("after", SQLITE_VERSIONS);
  }

  private static void killedRunner(Run run) throws Exception {
    run.inject(
        "CREATE FUNCTION public.hold() RETURNS event_trigger LANGUAGE plpgsql AS"
            + " 'BEGIN IF to_regclass(''stillpoint.jobs'') IS NOT NULL THEN"
            + " PERFORM pg_advisory_xact_lock_shared(7); END IF; END'");
    run.inject(
        "CREATE EVENT TRIGGER hold ON ddl_command_end WHEN TAG IN ('CREATE TABLE')"
            + " EXECUTE FUNCTION public.hold()");
    try (var holder = run.connect();
        var lock = holder.createStatement()) {
      lock.execute("SELECT pg_advisory_lock(7)");
      WorkerProcess client = run.begin();
      run.await(
          "SELECT count(*) FROM pg_locks l JOIN pg_stat_activity a USING (pid)"
              + " WHERE l.locktype = 'advisory' AND l.objid = 7 AND NOT l.granted"
              + " AND a.datname = current_database()",
          "1");
      client.kill();
      run.said("client", client.exit());
    }
    run.await(
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
            + " AND pid <> pg_backend_pid() AND backend_type = 'client backend'",
        "0");
    run.read("versions", VERSIONS);
    run.read(
        "tables of 3",
        "SELECT count(*) FROM pg_tables WHERE schemaname = 'stillpoint'"
            + " AND tablename IN ('recovery_epoch', 'owners', 'jobs')");
    run.client();
    run.read("after", VERSIONS);
  }
}
