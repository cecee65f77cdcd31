package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.item.write.WriteContributor.Treatment;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/**
 * The single list of {@linkplain WriteContributor write contributors}. Writes take their derived
 * changes from this list, and swaps take the spaces to transfer from it.
 */
public final class WriteContributors {
  /**
   * In execution order. Dirty keys come last because they cover the other contributors' changes.
   */
  static final List<WriteContributor> ALL =
      List.of(
          new IndexContributor(),
          new ExpiryContributor(),
          new TokenContributor(),
          new ChangeRecordContributor(),
          new DeletionNoteContributor(),
          new DirtyKeyContributor());

  private WriteContributors() {}

  static boolean needOldImage(TableDefinition table) {
    for (WriteContributor contributor : ALL) {
      if (contributor.needsOldImage(table)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the spaces that a swap copies unchanged, starting with the items. */
  public static List<Integer> copiedSpaces(TableDefinition table) {
    List<Integer> spaces = new ArrayList<>(List.of(Spaces.ITEMS));
    spaces.addAll(spaces(table, Treatment.COPY));
    return spaces;
  }

  /** Returns the spaces that a swap recomputes from the items. */
  public static List<Integer> derivedSpaces(TableDefinition table) {
    return spaces(table, Treatment.DERIVE);
  }

  /** Returns the derived spaces that must hold exactly the entries that the items imply. */
  public static List<Integer> completeSpaces(TableDefinition table) {
    return ALL.stream()
        .filter(contributor -> contributor.descriptor().swap() == Treatment.DERIVE)
        .flatMap(contributor -> contributor.completeSpaces(table).stream())
        .toList();
  }

  /** Passes each entry that a stored item implies, and its space, to {@code out}. */
  public static void derive(TableDefinition table, Entry item, ObjIntConsumer<Entry> out) {
    ALL.forEach(contributor -> contributor.derive(table, item, out));
  }

  /** Returns whether a space holds the items or watermarks, or belongs to a contributor. */
  public static boolean isClaimed(TableDefinition table, int space) {
    return space == Spaces.ITEMS
        || space == Spaces.WATERMARKS
        || claimant(table, space).isPresent();
  }

  /** Checks that a backup, which holds only items, loses nothing that a contributor needs. */
  public static void requireRestorableFromItems(TableDefinition table) {
    for (WriteContributor contributor : ALL) {
      if (contributor.descriptor().backup() == Treatment.COPY
          && !contributor.spaces(table).isEmpty()) {
        throw new IllegalStateException(
            "The backup format cannot hold " + contributor.descriptor().name());
      }
    }
  }

  /** Names the contents of a claimed space, for messages. */
  public static String describe(TableDefinition table, int space) {
    return claimant(table, space).map(claimant -> claimant.descriptor().name()).orElse("items");
  }

  /**
   * Returns a function that maps an entry of a claimed space to its owner: the key that is marked
   * dirty when the entry changes.
   */
  public static Function<Entry, EntryKey> owners(TableDefinition table, int space) {
    return space == Spaces.ITEMS ? Entry::key : claimant(table, space).orElseThrow()::ownerOf;
  }

  private static List<Integer> spaces(TableDefinition table, Treatment swap) {
    return ALL.stream()
        .filter(contributor -> contributor.descriptor().swap() == swap)
        .flatMap(contributor -> contributor.spaces(table).stream())
        .toList();
  }

  private static Optional<WriteContributor> claimant(TableDefinition table, int space) {
    return ALL.stream().filter(contributor -> contributor.spaces(table).contains(space)).findAny();
  }
}
