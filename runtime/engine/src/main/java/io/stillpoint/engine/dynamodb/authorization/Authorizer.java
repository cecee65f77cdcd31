package io.stillpoint.engine.dynamodb.authorization;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.BuiltInPolicies;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.CallPart;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.AttachedPolicy;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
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
 * <p>A decision holds for one table definition. It is made again if the request comes to use
 * another, and either that has a resource policy, or the caller's policies ask about keys or tags.
 */
public final class Authorizer {
  private final TableDirectory tables;
  private final DefinitionFinder finder;
  private final InstantSource clock;
  private final Supplier<String> region;
  private final ResourcePolicies resourcePolicies = new ResourcePolicies();
  private final RecentLookups lookups = new RecentLookups();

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
   * An access that the guard may have to decide again.
   *
   * @param allowedFor the cached definition if that allows the access, or else null
   * @param usedDefinition false if only a resource policy could change the decision
   */
  private record Guarded(
      Access access, @Nullable TableDefinition allowedFor, boolean usedDefinition) {
    boolean isUndecided() {
      return usedDefinition && allowedFor == null;
    }

    @SuppressWarnings("ReferenceEquality") // An equal copy only costs another evaluation.
    boolean isOpenFor(TableDefinition table, boolean hasPolicy) {
      return (usedDefinition || hasPolicy)
          && table != allowedFor
          && Evaluation.concerns(access, table);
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
    if (caller.principal() == null && !hasCachedPolicy(caller.account(), call)) {
      // The server has no access keys, so only a policy that is not cached yet can deny the call.
      return new Authorization(null, () -> table -> requireOfRoot(caller, call, table));
    }
    GlobalContext global = contextOf(caller);
    List<Guarded> guarded = new ArrayList<>();
    for (Access access : accessesOf(call)) {
      TableDefinition cached = cached(caller.account(), call, access);
      Evaluation evaluation = evaluation(global, access, cached);
      try {
        evaluation.require();
        guarded.add(new Guarded(access, cached, evaluation.neededDefinition()));
      } catch (ServiceException refusal) {
        if (evaluation.neededDefinition()
            || (evaluation.lacksGrant() && !isFresh(global, call, access, cached))) {
          guarded.add(new Guarded(access, null, true));
        } else {
          denyPartOrThrow(refusal);
        }
      }
    }
    return bind(global, call, guarded);
  }

  /** Only the lookups of calls that do not block update the cache. */
  private boolean isFresh(
      GlobalContext global, Call call, Access access, @Nullable TableDefinition cached) {
    return cached != null
        && !call.isBlocking()
        && lookups.contains(global, requireNonNull(access.table()));
  }

  private boolean hasCachedPolicy(String account, Call call) {
    for (TableRef ref : call.tables()) {
      TableHandle table = tables.cached(account, ref.name());
      if (table != null && AttachedPolicy.existsIn(table.definition())) {
        return true;
      }
    }
    return false;
  }

  private void requireOfRoot(Caller unsigned, Call call, TableDefinition table) {
    if (AttachedPolicy.existsIn(table)) {
      GlobalContext global = contextOf(unsigned);
      for (Access access : accessesOf(call)) {
        if (Evaluation.concerns(access, table)) {
          evaluation(global, access, table).require();
        }
      }
    }
  }

  /**
   * Refuses a definition whose new resource policy would keep the caller from replacing it.
   *
   * @param put the access of a PutResourcePolicy request on that resource
   */
  public void requireNoLockOut(Caller caller, Access put, TableDefinition proposed) {
    if (!evaluation(contextOf(caller), put, proposed).decide().decision().isAllowed()) {
      throw new ServiceException(
          ErrorType.ACCESS_DENIED,
          "The new resource policy will not allow you to update the resource policy in the future.");
    }
  }

  /** On a server without keys, every client acts as its account's root. */
  private GlobalContext contextOf(Caller caller) {
    String account = caller.account();
    return new GlobalContext(
        caller.principal() == null
            ? caller.authenticatedAs(account, BuiltInPolicies.root(account, ""))
            : caller,
        clock.instant(),
        region.get());
  }

  private Evaluation evaluation(
      GlobalContext global, Access access, @Nullable TableDefinition table) {
    Policy policy =
        table == null
            ? null
            : resourcePolicies.governing(access, table, global.region()).orElse(null);
    return new Evaluation(global, access, table, policy);
  }

  /** Decides each access of an authenticated caller by the latest definitions. Blocks. */
  public List<Verdict> explain(Caller caller, Call call, Deadline deadline) {
    return withLatest(contextOf(caller), call, accessesOf(call), deadline)
        .map(Evaluation::decide)
        .toList();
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
  private Consumer<TableDefinition> guard(GlobalContext global, List<Guarded> guarded) {
    List<Guarded> running = new ArrayList<>(guarded);
    running.removeIf(each -> !each.mayRun());
    return table -> {
      boolean hasPolicy = AttachedPolicy.existsIn(table);
      for (Guarded each : running) {
        if (each.isOpenFor(table, hasPolicy)) {
          evaluation(global, each.access(), table).require();
        }
      }
    };
  }

  private Authorization bind(GlobalContext global, Call call, List<Guarded> guarded) {
    List<Access> undecided = new ArrayList<>();
    for (Guarded each : guarded) {
      if (each.isUndecided()) {
        undecided.add(each.access());
      }
    }
    return new Authorization(
        undecided.isEmpty()
            ? null
            : deadline ->
                withLatest(global, call, undecided, deadline)
                    .forEach(Authorizer::requireOrDenyPart),
        () -> guard(global, guarded));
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
                      access.table().name(), name -> latest(global, call, access, context));
          return evaluation(global, access, table.orElse(null));
        });
  }

  private Optional<TableDefinition> latest(
      GlobalContext global, Call call, Access access, CallContext context) {
    try {
      if (call.isBlocking()) {
        return finder.find(access, context);
      }
      TableRef table = requireNonNull(access.table());
      TableDefinition found = tables.latest(table.name(), context).definition();
      lookups.add(global, table);
      return Optional.of(found);
    } catch (ServiceException e) {
      if (e.type() != ErrorType.RESOURCE_NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
