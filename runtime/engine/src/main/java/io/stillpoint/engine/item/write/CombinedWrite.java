package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Deadline;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests that share one commit: either one request, or several that each write only the same
 * item. A combined write accepts more members until it is closed, which happens before its first
 * plan.
 *
 * <p>Not thread-safe. The steps of its commit run one after another.
 */
final class CombinedWrite {
  private final List<PendingWrite> members = new ArrayList<>(1);
  private final List<ItemWrite> writes;
  private Deadline deadline;
  private boolean closed;

  CombinedWrite(PendingWrite first) {
    first.endPhase();
    members.add(first);
    writes = new ArrayList<>(first.writes);
    deadline = first.deadline;
  }

  /** Appends a request that {@link PendingWrite#combinesWith combines with} the first. */
  void add(PendingWrite member) {
    member.endPhase();
    members.add(member);
    writes.addAll(member.writes);
    if (member.deadline.nanoTime() - deadline.nanoTime() < 0) {
      deadline = member.deadline;
    }
  }

  void close() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }

  /** Returns the requests in arrival order. */
  List<PendingWrite> members() {
    return members;
  }

  PendingWrite first() {
    return members.get(0);
  }

  String account() {
    return writes.get(0).table().definition().account();
  }

  boolean hasSeveralMembers() {
    return members.size() > 1;
  }

  /** Returns the writes of all members, in order. */
  List<ItemWrite> writes() {
    return writes;
  }

  /** Returns the earliest deadline of any member. */
  Deadline deadline() {
    return deadline;
  }

  /** Splits a combined write into two closed combined writes. */
  List<CombinedWrite> halves() {
    int middle = members.size() / 2;
    return List.of(part(0, middle), part(middle, members.size()));
  }

  private CombinedWrite part(int from, int to) {
    CombinedWrite part = new CombinedWrite(members.get(from));
    members.subList(from + 1, to).forEach(part::add);
    part.close();
    return part;
  }

  /**
   * Gives each member its own results or errors from a plan that was committed or needed no commit.
   */
  void complete(WritePlan plan) {
    int from = 0;
    for (PendingWrite member : members) {
      int to = from + member.writes.size();
      try {
        member.result.complete(plan.results(from, to));
      } catch (ActionsFailedException e) {
        member.result.completeExceptionally(e);
      }
      from = to;
    }
  }

  /**
   * Fails every member, including those whose condition was false: the condition may have seen a
   * write that was not applied.
   */
  void fail(Throwable failure) {
    members.forEach(member -> member.result.completeExceptionally(failure));
  }
}
