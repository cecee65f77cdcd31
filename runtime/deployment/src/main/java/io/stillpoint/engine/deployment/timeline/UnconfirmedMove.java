package io.stillpoint.engine.deployment.timeline;

import static io.stillpoint.engine.codec.FieldType.BOOLEAN;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.setOf;

import io.stillpoint.engine.codec.Layout;
import java.util.Set;

/**
 * Says that the home's database has appeared at a new address, where it may be a clone. This is
 * stored in that database, so every server that uses it has the same doubt.
 *
 * @param from the addresses that were registered before
 * @param stamp the number of the stamp with which the database has arrived
 * @param detaching whether an operator has declared it a clone, and the detachment has not ended
 */
public record UnconfirmedMove(Set<String> from, long stamp, boolean detaching) {
  static final Layout<UnconfirmedMove> LAYOUT =
      fields ->
          new UnconfirmedMove(
              fields.required("from", setOf(TEXT), UnconfirmedMove::from),
              fields.required("stamp", LONG, UnconfirmedMove::stamp),
              fields.required("detaching", BOOLEAN, UnconfirmedMove::detaching));

  public UnconfirmedMove {
    from = Set.copyOf(from);
  }

  /** Returns the doubt about a new database that has replaced a possible clone. */
  public static UnconfirmedMove ofReplacement() {
    return new UnconfirmedMove(Set.of(), 0, false);
  }

  public boolean isOfReplacement() {
    return from.isEmpty();
  }
}
