package io.stillpoint.support.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.StoreTransfer.Contents;
import io.stillpoint.api.coordination.StoreTransfer.Published;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** The portable statements of {@link StoreTransfer}. */
public final class TransferSql {
  private TransferSql() {}

  /** Implements {@link StoreTransfer#export}. */
  public static Contents export(SqlSession session) throws SQLException {
    List<Published> publications = new ArrayList<>();
    String select = "SELECT " + PublicationSql.COLUMNS + " FROM publications ORDER BY sequence";
    for (Publication each : session.list(select, PublicationSql::read)) {
      List<PinnedRevision> sources = PublicationSql.sources(session, each.id());
      publications.add(new Published(each, sources, PublicationSql.parts(session, each.id())));
    }
    return new Contents(
        EpochSql.current(session).number(),
        session.list("SELECT max(revision) FROM revision_ledger", row -> row.getLong(1)).get(0),
        session.list(RevisionSql.SELECT + " ORDER BY collection, key", RevisionSql::read),
        IntentSql.active(session, "true"),
        session.list(JobSql.SELECT + "true ORDER BY sequence", JobSql::read),
        publications);
  }

  /**
   * Implements {@link StoreTransfer#replace} in the caller's transaction.
   *
   * @param now an expression for the current time, as the {@code due} column holds it
   * @param raiseLedger a statement after which the ledger's highest revision is at least its
   *     parameter
   * @return the new epoch
   */
  public static Epoch replace(SqlSession session, Contents contents, String now, String raiseLedger)
      throws SQLException {
    for (String table :
        "revisions intents jobs publication_parts publication_sources publications"
            .split(" ", -1)) {
      session.update("DELETE FROM " + table);
    }
    session.update(raiseLedger, contents.revision());
    session.updateAll(
        "INSERT INTO revisions (collection, key, revision, value) VALUES (?, ?, ?, ?)",
        contents.rows().stream()
            .map(row -> List.of(row.collection(), row.key(), row.revision(), row.value())));
    session.updateAll(
        "INSERT INTO intents (key, scope, kind, payload, active, result) VALUES (?, ?, ?, ?, ?, ?)",
        contents.intents().stream().map(TransferSql::columns));
    session.updateAll(
        "INSERT INTO jobs (%s, due, epoch, token) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, %s, 0, '')"
            .formatted(JobSql.COLUMNS, now),
        contents.jobs().stream().map(TransferSql::columns));
    for (Published published : contents.publications()) {
      insert(session, published.publication(), published.sources(), published.parts());
    }
    long number = 1 + Math.max(contents.epoch(), EpochSql.current(session).number());
    String incarnation = UUID.randomUUID().toString();
    session.update("UPDATE recovery_epoch SET number = ?, incarnation = ?", number, incarnation);
    return new Epoch(number, incarnation);
  }

  private static List<?> columns(Intent row) {
    return List.of(row.key(), row.scope(), row.kind(), row.payload(), row.active(), row.result());
  }

  private static List<?> columns(Job job) {
    String state = job.state() == Job.State.DONE ? "DONE" : "READY";
    return List.of(
        job.id(),
        job.queue(),
        job.payload(),
        state,
        job.generation(),
        job.owner(),
        job.progress(),
        job.cancelled(),
        job.result());
  }

  private static void insert(
      SqlSession session, Publication row, List<PinnedRevision> sources, List<Bytes> parts)
      throws SQLException {
    String sql = "INSERT INTO publications (" + PublicationSql.COLUMNS + ") VALUES (?, ?, ?, ?, ?)";
    session.update(sql, row.id(), row.name(), row.digest(), row.epoch(), row.parts());
    session.updateAll(
        "INSERT INTO publication_sources VALUES (?, ?, ?, ?)",
        sources.stream()
            .map(pin -> List.of(row.id(), pin.collection(), pin.key(), pin.revision())));
    session.updateAll(
        "INSERT INTO publication_parts VALUES (?, ?, ?)",
        IntStream.range(0, parts.size()).mapToObj(i -> List.of(row.id(), i, parts.get(i))));
  }
}
