package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.Member;
import io.stillpoint.engine.item.write.WriteContributors;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks whether a swap may proceed. Each method returns an operator-facing message for each
 * violation, and throws if an instance that it needs is unavailable.
 */
public final class SwapPreconditions {
  private final SwapContext context;

  public SwapPreconditions(SwapContext context) {
    this.context = context;
  }

  /**
   * Checks everything that a table needs for a move to its member's target, be it a new swap or a
   * move back. Changes nothing.
   *
   * @param source the copy that serves the table
   * @param simultaneous as for {@link #checkColocation}
   */
  List<String> checkMove(
      SwapRecord record,
      Member member,
      LocatedTable source,
      boolean allowVolatile,
      List<SwapRecord> simultaneous) {
    List<String> violations = new ArrayList<>(checkSource(source));
    violations.addAll(checkTarget(source, member.target(), allowVolatile));
    violations.addAll(checkColocation(record, simultaneous));
    return violations;
  }

  /** Checks that a table is stable and holds only data that a swap can transfer. */
  public List<String> checkSource(LocatedTable source) {
    TableDefinition table = source.definition();
    String subject = "Table '" + table.name() + "' ";
    if (!source.isLive() || context.intents().isActive(table.id(), defaultDeadline())) {
      return List.of(subject + "is being created, updated or deleted.");
    } else if (table.isMigrating()) {
      return List.of(subject + "is being migrated; swap it after migration:finish.");
    } else if (table.status() != TableStatus.ACTIVE || table.dueAt() != null) {
      return List.of(subject + "is being changed; wait until DescribeTable reports ACTIVE.");
    } else if (table.indexes().stream().anyMatch(index -> index.status() != IndexStatus.ACTIVE)) {
      return List.of(
          subject + "has an index that is being built or dropped; wait until all are ACTIVE.");
    } else if (table.setting(TimeToLive.SETTING).filter(TimeToLive::backfilling).isPresent()) {
      return List.of(subject + "is enabling TTL; wait until DescribeTimeToLive reports ENABLED.");
    }
    return source.stored().spaces().stream()
        .filter(space -> !WriteContributors.isClaimed(table, space))
        .filter(space -> !context.data(source).page(space, null, 1).entries().isEmpty())
        .map(space ->
            subject
                + "has entries in space "
                + space
                + " that no write contributor claims, so a swap would lose them."
                + (space == Spaces.PENDING || space == Spaces.STREAM
                    ? " They are left from a change log; run table:discard-log."
                    : " Use the Stillpoint version that wrote them."))
        .toList();
  }

  /** Checks that an instance can take a table. Reports an unavailable target as a violation. */
  private List<String> checkTarget(LocatedTable source, String target, boolean allowVolatile) {
    StoredTable table = source.stored();
    if (source.instance().equals(target)) {
      return List.of("Table '" + table.name() + "' is already on '" + target + "'.");
    } else if (!isInstalled(target)) {
      return List.of(
          "No backend instance '"
              + target
              + "' is running; backend:list shows the available instances.");
    }
    List<String> violations = new ArrayList<>();
    context.placementRules().placementProblem(target, defaultDeadline()).ifPresent(violations::add);
    try (Lease<StorageEngine> lease = context.backends().lease(target)) {
      if (!lease.properties().durable() && !allowVolatile) {
        violations.add(
            "'"
                + target
                + "' loses its tables when it stops. To use it anyway, accept that (in the shell: --volatile).");
      }
      // An inactive copy left by an earlier swap is no conflict: it will be recreated.
      lease.service().tables(defaultDeadline()).stream()
          .filter(other -> other.account().equals(table.account()))
          .filter(other -> other.name().equals(table.name()))
          .filter(
              other -> !other.id().equals(table.id()) || LocatedTable.of(target, other).serves())
          .forEach(other -> violations.add(nameConflict(target, table.name())));
    } catch (ServiceException | StorageException e) {
      violations.add(
          "Cannot move '%s': '%s' is unavailable; see instance:diag %2$s."
              .formatted(table.name(), target));
    }
    return violations;
  }

  public boolean isInstalled(String instance) {
    return context.backends().instances().stream().anyMatch(state -> state.name().equals(instance));
  }

  static String nameConflict(String target, String table) {
    return "'" + target + "' has another table named '" + table + "'; see table:orphans.";
  }

  /**
   * Checks that a move leaves behind no table that transactions write together with a member.
   *
   * @param simultaneous the swaps that move at the same time; may include {@code record}
   */
  public List<String> checkColocation(SwapRecord record, List<SwapRecord> simultaneous) {
    Set<TableId> members = record.members().stream().map(Member::table).collect(Collectors.toSet());
    Set<TableId> related = context.affinity().relatedTables(members, defaultDeadline());
    related.removeAll(members);
    simultaneous.stream()
        .flatMap(swap -> swap.members().stream())
        .filter(other -> record.members().stream().allMatch(m -> m.target().equals(other.target())))
        .forEach(other -> related.remove(other.table()));
    if (related.isEmpty()) {
      return List.of();
    }
    return context.registry().listAll(defaultDeadline()).stream()
        .filter(row -> related.contains(row.table()))
        .filter(row -> record.members().stream().anyMatch(m -> m.source().equals(row.instance())))
        .map(row ->
            "Transactions in the last 7 days wrote to this swap's tables together with '"
                + row.name()
                + "', which would stay on '"
                + row.instance()
                + "'. Move the tables in one swap, for example with --group.")
        .toList();
  }
}
