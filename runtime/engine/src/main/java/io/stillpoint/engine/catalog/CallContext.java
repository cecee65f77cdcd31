package io.stillpoint.engine.catalog;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.time.RequestTimer;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.ReturnConsumedCapacity;
import java.util.function.Consumer;

/**
 * For whom a call runs, and within which limits. Every lookup of a table by its name needs a
 * context, and shows the definition that it finds to the context's guard.
 *
 * <p>A step that needs another deadline or reservation derives its context from the request's, so
 * that the guard stays. Immutable; only one thread at a time may use the {@link #memory}.
 */
public final class CallContext {

  private final String account;
  private final Deadline deadline;
  private final Consumer<TableDefinition> guard;
  private final RequestTimer timer;
  private final MemoryBudget.Reservation memory;
  private final boolean reportsCapacity;

  private CallContext(
      String account,
      Deadline deadline,
      Consumer<TableDefinition> guard,
      RequestTimer timer,
      MemoryBudget.Reservation memory,
      boolean reportsCapacity) {
    this.account = account;
    this.deadline = deadline;
    this.guard = guard;
    this.timer = timer;
    this.memory = memory;
    this.reportsCapacity = reportsCapacity;
  }

  /**
   * Creates the context of a client's request.
   *
   * @param guard refuses a definition by throwing; must not block
   * @param memory an empty reservation for the response; the caller closes it
   */
  public static CallContext forRequest(
      String account,
      Deadline deadline,
      Consumer<TableDefinition> guard,
      RequestTimer timer,
      MemoryBudget.Reservation memory) {
    return new CallContext(account, deadline, guard, timer, memory, false);
  }

  /**
   * Creates a context that may use all tables of an account, for the server's own work or an
   * operator's command. {@code ArchitectureTest} lists the classes that may call this. Its
   * reservation cannot grow.
   */
  public static CallContext forBackground(String account, Deadline deadline) {
    return new CallContext(
        account,
        deadline,
        table -> {},
        RequestTimer.OFF,
        MemoryBudget.NONE.newReservation(),
        false);
  }

  /** Returns the account in which table names are resolved. */
  public String account() {
    return account;
  }

  public Deadline deadline() {
    return deadline;
  }

  public RequestTimer timer() {
    return timer;
  }

  /** Returns the reservation that a call grows to cover a large response. */
  public MemoryBudget.Reservation memory() {
    return memory;
  }

  /**
   * Shows a definition, which may be that of a deleted table, to the guard. Does not block.
   *
   * @throws io.stillpoint.protocol.error.ServiceException ACCESS_DENIED if the caller's policies do
   *     not allow the call on a table with this definition
   */
  public void authorize(TableDefinition table) {
    guard.accept(table);
  }

  /** Derives the context of a step that has a time limit of its own. */
  public CallContext withDeadline(Deadline other) {
    return new CallContext(account, other, guard, timer, memory, reportsCapacity);
  }

  /** Derives the context of one of a batch's concurrent parts. */
  public CallContext withMemory(MemoryBudget.Reservation part) {
    return new CallContext(account, deadline, guard, timer, part, reportsCapacity);
  }

  /** Derives the context of a read whose client may have asked for its consumed capacity. */
  public CallContext reporting(ReturnConsumedCapacity detail) {
    return detail == ReturnConsumedCapacity.NONE
        ? this
        : new CallContext(account, deadline, guard, timer, memory, true);
  }

  /**
   * Returns whether reads must find the size that DynamoDB bills, for which they decode vectors.
   */
  public boolean reportsCapacity() {
    return reportsCapacity;
  }
}
