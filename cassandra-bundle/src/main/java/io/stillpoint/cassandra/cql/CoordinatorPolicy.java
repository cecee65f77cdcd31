package io.stillpoint.cassandra.cql;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.session.Session;
import com.datastax.oss.driver.internal.core.loadbalancing.DefaultLoadBalancingPolicy;
import java.util.Comparator;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/**
 * Keeps lightweight transactions, which are never resent, away from a node that answers clients but
 * is cut off from its peers. Idempotent requests still try that node, because {@link
 * NoResendPolicy} passes them on, and so they discover when it is back. Thread-safe.
 */
public final class CoordinatorPolicy extends DefaultLoadBalancingPolicy {
  private final Set<Node> withoutQuorum = ConcurrentHashMap.newKeySet();

  /** Called by the driver through reflection. */
  public CoordinatorPolicy(DriverContext context, String profile) {
    super(context, profile);
  }

  @Override
  public Queue<Node> newQueryPlan(Request request, Session session) {
    Queue<Node> plan = super.newQueryPlan(request, session);
    if (withoutQuorum.isEmpty() || (request != null && NoResendPolicy.isIdempotent(request))) {
      return plan;
    }
    return plan.stream()
        .sorted(Comparator.comparing(Set.copyOf(withoutQuorum)::contains))
        .collect(Collectors.toCollection(ConcurrentLinkedQueue::new));
  }

  @Override
  public void onNodeError(
      Request request,
      Throwable error,
      long nanos,
      DriverExecutionProfile profile,
      Node node,
      String logPrefix) {
    super.onNodeError(request, error, nanos, profile, node, logPrefix);
    if (error instanceof UnavailableException) {
      withoutQuorum.add(node);
    }
  }

  @Override
  public void onNodeSuccess(
      Request request, long nanos, DriverExecutionProfile profile, Node node, String logPrefix) {
    super.onNodeSuccess(request, nanos, profile, node, logPrefix);
    if (request instanceof Statement<?> statement
        && ConsistencyLevel.QUORUM.equals(statement.getConsistencyLevel())) {
      withoutQuorum.remove(node);
    }
  }
}
