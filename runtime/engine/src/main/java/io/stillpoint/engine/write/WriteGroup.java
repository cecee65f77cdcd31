package io.stillpoint.engine.write;

import io.stillpoint.api.storage.Deadline;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests that share one commit: either one request, or several that each write only the same
 * item.
 *
 * @param members in arrival order. {@link KeyQueues#extend} appends to it until the first plan
 */
record WriteGroup(List<PendingWrite> members) {
  WriteGroup(PendingWrite first) {
    this(new ArrayList<>(List.of(first)));
  }

  PendingWrite first() {
    return members.get(0);
  }

  boolean isCombined() {
    return members.size() > 1;
  }

  /** Returns the writes of all members, in order. */
  List<ItemWrite> writes() {
    return isCombined()
        ? members.stream().map(member -> member.writes.get(0)).toList()
        : first().writes;
  }

  /** Returns the earliest deadline of any member. */
  Deadline deadline() {
    Deadline earliest = first().deadline;
    for (PendingWrite member : members) {
      if (member.deadline.nanoTime() - earliest.nanoTime() < 0) {
        earliest = member.deadline;
      }
    }
    return earliest;
  }

  List<WriteGroup> halves() {
    int middle = members.size() / 2;
    return List.of(
        new WriteGroup(members.subList(0, middle)),
        new WriteGroup(members.subList(middle, members.size())));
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
