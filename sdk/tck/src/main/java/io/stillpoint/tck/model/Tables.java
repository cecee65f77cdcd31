package io.stillpoint.tck.model;

import static io.stillpoint.tck.harness.ContractTest.ACCOUNT;
import static io.stillpoint.tck.harness.ContractTest.OTHER_ACCOUNT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.tck.harness.LargeEntries;
import io.stillpoint.tck.harness.Model;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The table that the scenarios work on, and its two neighbors. Their IDs, names and space numbers
 * are adjacent or prefixes of each other in common encodings. The first neighbor has the main
 * table's name, in another account.
 */
final class Tables {
  /** The spaces besides the items that are not derived. */
  static final List<Integer> OTHER_SPACES =
      List.of(Spaces.STREAM, Spaces.TOKENS, Spaces.WATERMARKS);

  private final Model model;
  private final Choices choices;
  private final List<TableId> ids = new ArrayList<>();

  Tables(Model model, Choices choices) {
    this.model = model;
    this.choices = choices;
    long prefix = UUID.randomUUID().getMostSignificantBits();
    ids.add(model.create(new TableId(new UUID(prefix, 0xFE)), ACCOUNT, "TTT", 2).id());
    ids.add(model.create(new TableId(new UUID(prefix, 0xFF)), OTHER_ACCOUNT, "TTT", 2).id());
    ids.add(model.create(new TableId(new UUID(prefix, 0x100)), OTHER_ACCOUNT, "TTTT", 2).id());
  }

  TableId main() {
    return ids.get(1);
  }

  List<TableId> neighbors() {
    return List.of(ids.get(0), ids.get(2));
  }

  /** Returns the main table's newest index. Every table also keeps its first one. */
  int index() {
    return Collections.max(model.table(main()).spaces());
  }

  void alter() {
    alter(index());
  }

  private void alter(int index) {
    Bytes document = LargeEntries.value(choices.below(1000), choices.pick(List.of(1, 100, 70_000)));
    model.alter(main(), document, Set.copyOf(List.of(Spaces.FIRST_INDEX, index)));
  }

  /** Numbers 256 apart collide if stored in one byte. */
  void replaceIndex() {
    alter(index() + choices.pick(List.of(1, 256 - index() % 256, 256)));
  }

  /** Deletes the main table, runs an action, and creates the table again with the same ID. */
  void recreate(Runnable whileDeleted) {
    StoredTable old = model.table(main());
    model.delete(main());
    whileDeleted.run();
    model.create(main(), old.account(), old.name(), old.revision() + 1000);
  }
}
