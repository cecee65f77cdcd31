package io.stillpoint.tck.matrix;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Blocks PostgreSQL sessions inside a statement or commit until opened, using a trigger that waits
 * for an advisory lock.
 */
final class Gate implements AutoCloseable {
  private static final String WAITING =
      "SELECT count(*) FROM pg_locks l JOIN pg_stat_activity a USING (pid)"
          + " WHERE l.locktype = 'advisory' AND NOT l.granted AND a.datname = current_database()";

  /** Otherwise PostgreSQL rolls back a blocked commit if it notices that the client has died. */
  private static final String IGNORE_DEAD_CLIENT =
      "PERFORM set_config(name, '0', false) FROM pg_settings"
          + " WHERE name = 'client_connection_check_interval';";

  private final Run run;
  private final Connection holder;

  /**
   * Installs a closed gate.
   *
   * @param when the trigger clause, such as {@code BEFORE INSERT ON t FOR EACH ROW}; with {@code
   *     DEFERRED}, the gate blocks at commit, and the commit outlives its client
   */
  Gate(Run run, String when) throws IOException, SQLException {
    this.run = run;
    boolean deferred = when.contains("DEFERRED");
    run.inject(
        "CREATE FUNCTION public.gate() RETURNS trigger LANGUAGE plpgsql"
            + " SET lock_timeout = 0 AS $$BEGIN "
            + (deferred ? IGNORE_DEAD_CLIENT : "")
            + " PERFORM pg_advisory_xact_lock_shared(7); RETURN NEW; END$$");
    run.inject(
        "CREATE "
            + (deferred ? "CONSTRAINT " : "")
            + "TRIGGER gate "
            + when
            + " EXECUTE FUNCTION public.gate()");
    holder = run.connect();
    try (Statement lock = holder.createStatement()) {
      lock.execute("SELECT pg_advisory_lock(7)");
    }
  }

  /** Lets later sessions pass. Sessions that are already blocked stay blocked. */
  void passOthers() throws IOException {
    run.inject(
        "CREATE OR REPLACE FUNCTION public.gate() RETURNS trigger LANGUAGE plpgsql AS"
            + " 'BEGIN RETURN NEW; END'");
  }

  /** Waits until one session is blocked. */
  void awaitBlocked() throws IOException {
    run.await(WAITING, "1");
  }

  /** Returns the process ID of the blocked session. */
  long pid() throws IOException {
    return Long.parseLong(run.query(WAITING.replace("count(*)", "max(l.pid)")));
  }

  /** Releases all current and future sessions. */
  void open() throws SQLException {
    holder.close();
  }

  @Override
  public void close() throws SQLException {
    holder.close();
  }
}
