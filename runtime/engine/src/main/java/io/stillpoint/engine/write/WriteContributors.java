package io.stillpoint.engine.write;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.write.WriteContributor.Treatment;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The single list of {@linkplain WriteContributor write contributors}. Writes take their derived
 * changes from this list, and swaps take the spaces to transfer from it.
 */
public final class WriteContributors {
  /**
   * In execution order. Dirty keys come last because they cover the other contributors' changes.
   */
  static final List<WriteContributor> ALL =
      List.of(new IndexContributor(), new TokenContributor(), new DirtyKeyContributor());

  private WriteContributors() {}

  static boolean needOldImage(TableDefinition table) {
    for (WriteContributor contributor : ALL) {
      if (contributor.needsOldImage(table)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the spaces that a swap loads and verifies. The items come last, because reading the
   * last item ends a snapshot.
   */
  public static List<Integer> swappedSpaces(TableDefinition table) {
    List<Integer> spaces = new ArrayList<>(verbatimSpaces(table));
    spaces.addAll(spaces(table, Treatment.DERIVE));
    spaces.add(Spaces.ITEMS);
    return spaces;
  }

  /**
   * Returns the spaces, other than the items, from which catch-up copies the entry under a dirty
   * key unchanged.
   */
  public static List<Integer> verbatimSpaces(TableDefinition table) {
    return spaces(table, Treatment.COPY);
  }

  /** Returns whether a space holds the items or belongs to a contributor. */
  public static boolean isClaimed(TableDefinition table, int space) {
    return space == Spaces.ITEMS || claimant(table, space).isPresent();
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
