package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.Member;
import io.stillpoint.engine.catalog.SwapRecord.State;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Builds and validates the record of a requested swap, and estimates its size for a dry run. */
final class SwapPlanner {
  private final SwapContext context;
  private final boolean allowVolatile;
  private final SwapPreconditions preconditions;
  private final SwapRecord record;
  private final List<SwapRecord> open;
  private final Map<Member, LocatedTable> sources = new LinkedHashMap<>();

  /**
   * Reads the tables without storing anything.
   *
   * @throws AdminException if a table does not exist
   */
  SwapPlanner(
      SwapContext context,
      String account,
      List<String> tables,
      String target,
      boolean allowVolatile) {
    this.context = context;
    this.allowVolatile = allowVolatile;
    preconditions = new SwapPreconditions(context);
    open =
        context.records().listOpen().stream()
            .filter(swap -> swap.account().equals(account))
            .toList();
    for (String name : tables) {
      LocatedTable source =
          context
              .registry()
              .find(account, name, defaultDeadline())
              .flatMap(row -> context.locator().locate(row, defaultDeadline()))
              .orElseThrow(() -> AdminException.tableNotFound(account, name));
      TableId id = source.stored().id();
      sources.put(
          new Member(name, id, source.instance(), target, SwapPhase.PENDING, Bytes.EMPTY), source);
    }
    String id = UUID.randomUUID().toString();
    List<Member> members = List.copyOf(sources.keySet());
    Instant now = context.now();
    record =
        new SwapRecord(
            id,
            account,
            members,
            State.MOVING,
            0,
            now,
            now,
            Optional.empty(),
            Optional.empty(),
            context.homeTimeline(),
            0);
  }

  List<SwapPlan> plan() {
    return record.members().stream().map(this::plan).toList();
  }

  private SwapPlan plan(Member member) {
    Optional<SpaceSize> size =
        context
            .data(Objects.requireNonNull(sources.get(member)))
            .measure(Spaces.ITEMS, defaultDeadline());
    return new SwapPlan(
        record.account(),
        member.name(),
        member.source(),
        member.target(),
        violations(member),
        size.stream().mapToLong(SpaceSize::entries).findAny(),
        size.stream().mapToLong(SpaceSize::bytes).findAny());
  }

  /**
   * Stores the record.
   *
   * @throws AdminException if any table cannot be moved
   */
  SwapRecord begin() {
    requireNone(
        record.members().stream()
            .flatMap(member -> violations(member).stream())
            .distinct()
            .toList());
    prepareTargets(context, record);
    for (SwapRecord stuck :
        record.members().stream().flatMap(this::openSwaps).distinct().toList()) {
      context.records().update(stuck.withState(State.ENDED, stuck.waitReason(), context.now()));
    }
    return context.records().create(record);
  }

  /** Readies the instances that a move is about to put tables on. */
  static void prepareTargets(SwapContext context, SwapRecord record) {
    record.members().stream()
        .map(Member::target)
        .distinct()
        .forEach(target -> context.placementRules().prepareForTable(target, defaultDeadline()));
  }

  static void requireNone(List<String> violations) {
    if (!violations.isEmpty()) {
      throw new AdminException(String.join(" ", violations) + " Nothing was changed.");
    }
  }

  private List<String> violations(Member member) {
    SwapRecord other = openSwaps(member).filter(swap -> !isStuck(swap)).findFirst().orElse(null);
    if (other != null) {
      Member busy = other.member(member.name()).orElseThrow();
      if (other.state() == State.CUT_OVER && !busy.table().equals(member.table())) {
        return List.of(
            "The swap of an earlier table named '%s' is still open. Run swap:finish to delete that table's old copy."
                .formatted(busy.name()));
      }
      String advice =
          switch (other.state()) {
            case CUT_OVER -> "Run swap:finish to end it, or swap:back to move the table back.";
            case MOVING -> "Run swap:abort to cancel it.";
            default -> "That swap is ending; swap:status shows its progress.";
          };
      return List.of(
          "Table '%s' is already in a swap between '%s' and '%s'. %s"
              .formatted(busy.name(), busy.source(), busy.target(), advice));
    }
    LocatedTable source = Objects.requireNonNull(sources.get(member));
    if (source.swap() != null) {
      return List.of("Table '" + member.name() + "' is marked with an unknown swap. Run recover.");
    }
    return preconditions.checkMove(record, member, source, allowVolatile, List.of());
  }

  private Stream<SwapRecord> openSwaps(Member member) {
    return open.stream().filter(swap -> swap.member(member.name()).isPresent());
  }

  /**
   * Returns whether a swap has released its tables and only waits for an uninstalled instance. It
   * might never end, so a new swap may replace it.
   */
  private boolean isStuck(SwapRecord swap) {
    Member current = swap.currentMember();
    return current.phase() == SwapPhase.CLEANING_UP
        && !(preconditions.isInstalled(current.source())
            && preconditions.isInstalled(current.target()));
  }
}
