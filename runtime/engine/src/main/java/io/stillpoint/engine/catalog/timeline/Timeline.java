package io.stillpoint.engine.catalog.timeline;

import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One unbroken history of a database.
 *
 * @param id random
 * @param parent the timeline that the database was on before, or null if it had no stamp
 * @param branchPoint the number of the parent's last stamp that this timeline includes
 * @param started by one server's clock, and only for people
 */
public record Timeline(
    String id, @Nullable String parent, long branchPoint, Cause cause, Instant started) {
  /** Why a timeline began. */
  public enum Cause {
    /** The instance was stamped for the first time. */
    FIRST_USE,
    /** The database at a registered address lacked the registered stamp. Writes may be lost. */
    ROLLBACK,
    /** An instance that held no tables got another database. */
    REPLACEMENT,
    /** An operator chose a database that the servers had refused. */
    CHOICE
  }

  void write(JsonWriter out) {
    out.object()
        .member("id", id)
        .member("parent", parent == null ? "" : parent)
        .member("branchPoint", branchPoint)
        .member("cause", cause.name())
        .member("started", started.toString())
        .endObject();
  }

  static Timeline read(JsonFields in) {
    String parent = in.text("parent");
    return new Timeline(
        in.text("id"),
        parent.isEmpty() ? null : parent,
        in.number("branchPoint"),
        Cause.valueOf(in.text("cause")),
        in.time("started"));
  }
}
