package io.stillpoint.engine.dynamodb.authorization;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.CallPart;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a caller may run a call (IAM-2). Every request passes here before it is admitted.
 * Thread-safe.
 *
 * <p>A decision for which no policy asks about keys or tags is final. Any other holds for one table
 * definition, and is made again if the request comes to use another.
 */
public final class Authorizer {
  private final TableDirectory tables;
  private final DefinitionFinder finder;
  private final InstantSource clock;
  private final Supplier<String> region;

  public Authorizer(
      TableDirectory tables,
      DefinitionFinder finder,
      InstantSource clock,
      Supplier<String> region) {
    this.tables = tables;
    this.finder = finder;
    this.clock = clock;
    this.region = region;
  }

  /**
   * An access whose decision depends on its table's definition.
   *
   * @param allowedFor the cached definition if that allows the access; null if the latest must
   *     decide
   */
  private record Dependent(Access access, @Nullable TableDefinition allowedFor) {
    @SuppressWarnings("ReferenceEquality") // An equal copy only costs another evaluation.
    void requireFor(TableDefinition table, GlobalContext global) {
      if (table != allowedFor && Evaluation.concerns(access, table)) {
        new Evaluation(global, access, table).require();
      }
    }

    boolean mayRun() {
      return access.part() == null || access.part().denial() == null;
    }
  }

  /**
   * Makes the decisions that need no database. Does not block.
   *
   * @throws AccessDeniedException if an access is denied whatever its table's definition, unless it
   *     belongs to a {@link CallPart}
   */
  public Authorization check(Caller caller, Call call) {
    if (caller.principal() == null) {
      // The server has no access keys.
      return Authorization.COMPLETE;
    }
    GlobalContext global = new GlobalContext(caller, clock.instant(), region.get());
    List<Dependent> dependents = new ArrayList<>();
    for (Access access : accessesOf(call)) {
      TableDefinition cached = cached(caller.account(), call, access);
      Evaluation evaluation = new Evaluation(global, access, cached);
      try {
        evaluation.require();
        if (evaluation.neededDefinition()) {
          dependents.add(new Dependent(access, cached));
        }
      } catch (ServiceException refusal) {
        if (evaluation.neededDefinition()) {
          dependents.add(new Dependent(access, null));
        } else {
          denyPartOrThrow(refusal);
        }
      }
    }
    return dependents.isEmpty() ? Authorization.COMPLETE : bind(global, call, dependents);
  }

  /** Decides each access of an authenticated caller by the latest definitions. Blocks. */
  public List<Verdict> explain(Caller caller, Call call, Deadline deadline) {
    GlobalContext global = new GlobalContext(caller, clock.instant(), region.get());
    return withLatest(global, call, accessesOf(call), deadline).map(Evaluation::decide).toList();
  }

  private static List<Access> accessesOf(Call call) {
    List<Access> accesses = call.accesses();
    if (accesses.isEmpty()) {
      throw new IllegalStateException("The call declares no access");
    }
    return accesses;
  }

  private static void denyPartOrThrow(ServiceException refusal) {
    CallPart part = refusal instanceof AccessDeniedException denied ? denied.part() : null;
    if (part == null) {
      throw refusal;
    }
    part.deny(refusal);
  }

  private static void requireOrDenyPart(Evaluation evaluation) {
    try {
      evaluation.require();
    } catch (AccessDeniedException denial) {
      denyPartOrThrow(denial);
    }
  }

  /**
   * Guards the parts that are not denied by now. The guard cannot tell which part has resolved a
   * table, so it always throws, and goes on checking a part that it has denied.
   */
  private static Consumer<TableDefinition> guard(GlobalContext global, List<Dependent> dependents) {
    List<Dependent> running = dependents.stream().filter(Dependent::mayRun).toList();
    return table -> running.forEach(each -> each.requireFor(table, global));
  }

  private Authorization bind(GlobalContext global, Call call, List<Dependent> dependents) {
    List<Access> undecided = new ArrayList<>();
    for (Dependent each : dependents) {
      if (each.allowedFor() == null) {
        undecided.add(each.access());
      }
    }
    return new Authorization(
        undecided.isEmpty()
            ? null
            : deadline ->
                withLatest(global, call, undecided, deadline)
                    .forEach(Authorizer::requireOrDenyPart),
        () -> guard(global, dependents));
  }

  private @Nullable TableDefinition cached(String account, Call call, Access access) {
    // A control call, such as a restore, may succeed without meeting the table's current revision.
    if (access.table() == null || (call.isBlocking() && call.tables().isEmpty())) {
      return null;
    }
    TableHandle table = tables.cached(account, access.table().name());
    return table != null && Evaluation.concerns(access, table.definition())
        ? table.definition()
        : null;
  }

  /** Prepares the evaluations of accesses, and reads each table's definition once. */
  private Stream<Evaluation> withLatest(
      GlobalContext global, Call call, List<Access> accesses, Deadline deadline) {
    // These lookups only supply the definitions to decide by.
    CallContext context = CallContext.forBackground(global.caller().account(), deadline);
    Map<String, Optional<TableDefinition>> read = new HashMap<>();
    return accesses.stream()
        .map(access -> {
          Optional<TableDefinition> table =
              access.table() == null
                  ? Optional.empty()
                  : read.computeIfAbsent(
                      access.table().name(), name -> latest(call, access, context));
          return new Evaluation(global, access, table.orElse(null));
        });
  }

  private Optional<TableDefinition> latest(Call call, Access access, CallContext context) {
    try {
      if (call.isBlocking()) {
        return finder.find(access, context);
      }
      return Optional.of(
          tables.latest(requireNonNull(access.table()).name(), context).definition());
    } catch (ServiceException e) {
      if (e.type() != ErrorType.RESOURCE_NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
