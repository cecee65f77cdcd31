package io.stillpoint.engine.dynamodb.authorization;

import static java.util.Objects.requireNonNull;

import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.policy.AccessRequest;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.Decision;
import io.stillpoint.engine.policy.IamArns;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableTags;
import io.stillpoint.protocol.model.PolicyRequest;
import io.stillpoint.protocol.model.StreamRef;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates one access against one definition, and notes whether the policies have asked for
 * anything that the definition determines. Not thread-safe.
 */
final class Evaluation implements RequestContext {
  private static final String SERVICE = "dynamodb:";

  private final GlobalContext global;
  private final Access access;
  private final @Nullable TableDefinition table;
  private final Principal principal;
  private List<RequestContext> alternatives = List.of();
  private int current;
  private boolean neededDefinition;
  private boolean lacksGrant;

  /**
   * Creates an evaluation.
   *
   * @param table null if it is missing or has not been looked up
   * @param resourcePolicy the one in that definition that governs the access, or null
   */
  Evaluation(
      GlobalContext global,
      Access access,
      @Nullable TableDefinition table,
      @Nullable Policy resourcePolicy) {
    this.global = global;
    this.access = access;
    this.table = table;
    Principal caller = requireNonNull(global.caller().principal());
    neededDefinition = resourcePolicy != null;
    principal =
        resourcePolicy == null || isRootsWayBack(caller) ? caller : caller.under(resourcePolicy);
  }

  /**
   * No resource policy can keep the root from deleting it (API Reference, "DeleteResourcePolicy").
   */
  private boolean isRootsWayBack(Principal caller) {
    return access.action().equals(PolicyRequest.DELETE)
        && caller.arn().equals(IamArns.root(global.caller().account()));
  }

  /** Returns whether a definition has the table or stream of an access. */
  static boolean concerns(Access access, TableDefinition table) {
    return access.table() != null
        && access.table().name().equals(table.name())
        && tagsOf(access, table).isPresent();
  }

  /** Returns the verdict on the first alternative that is denied, or else on the last. */
  Verdict decide() {
    Verdict verdict = decideCurrent(principal);
    if (alternatives.size() > 1) {
      Principal remaining = principal.forOtherPartitionsOf(verdict.request());
      while (verdict.decision().isAllowed() && current + 1 < alternatives.size()) {
        current++;
        verdict = decideCurrent(remaining);
      }
    }
    return verdict;
  }

  private Verdict decideCurrent(Principal deciding) {
    Caller caller = global.caller();
    AccessRequest request =
        new AccessRequest(
            SERVICE + access.action(), access.arn(global.region(), caller.account()), this);
    Decision decision =
        access.kind() == Access.Kind.ALL_TABLES
            ? deciding.evaluateForAllTables(request)
            : deciding.evaluate(request);
    lacksGrant =
        access.isInDefinition()
            && decision instanceof Decision.ImplicitDeny(Policy.Kind kind, _)
            && kind == Policy.Kind.IDENTITY;
    return new Verdict(access, principal, request, decision);
  }

  /** Throws {@link AccessDeniedException} unless the access is allowed. */
  void require() {
    Verdict verdict = decide();
    if (!verdict.decision().isAllowed()) {
      throw new AccessDeniedException(principal.arn(), verdict);
    }
  }

  /** Returns whether the access was denied, but a resource policy could allow it. */
  boolean lacksGrant() {
    return lacksGrant;
  }

  /** Returns false if the outcome is the same for every definition without a resource policy. */
  boolean neededDefinition() {
    return neededDefinition;
  }

  @Override
  public List<String> values(String key) {
    List<String> declared = access.context().values(key);
    if (!declared.isEmpty()) {
      return declared;
    } else if (key.startsWith(SERVICE)) {
      return tableValues(key);
    } else if (key.startsWith(ConditionKeys.RESOURCE_TAG)) {
      return tagValues(key);
    } else if (key.equals(ConditionKeys.TABLE_NAME) && access.table() != null) {
      return List.of(access.table().name());
    }
    return global.values(key);
  }

  private List<String> tableValues(String key) {
    if (access.tableContext() == null) {
      return List.of();
    }
    neededDefinition = true;
    if (alternatives.isEmpty()) {
      alternatives = table == null ? List.of(EMPTY) : access.tableContext().apply(table);
    }
    return alternatives.get(current).values(key);
  }

  private List<String> tagValues(String key) {
    if (!access.isInDefinition()) {
      return List.of();
    }
    neededDefinition = true;
    TableTags tags = table == null ? TableTags.NONE : tagsOf(access, table).orElse(TableTags.NONE);
    return RequestContext.ofTags(ConditionKeys.RESOURCE_TAG, tags.values()).values(key);
  }

  /**
   * Returns empty if the table lacks the stream. A stream does not inherit tags (Developer Guide,
   * "Using attribute-based access control with DynamoDB Streams").
   */
  private static Optional<TableTags> tagsOf(Access access, TableDefinition table) {
    StreamRef ref = access.streamRef();
    if (ref == null) {
      return Optional.of(table.setting(TableTags.SETTING).orElse(TableTags.NONE));
    }
    return ResourcePolicies.streamOf(table, ref).map(StreamDefinition::tags);
  }
}
