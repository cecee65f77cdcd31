package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.catalog.TableRegistration;

/** Performs the steps that follow the commit point of a cutover. */
final class CutoverFinalizer {
  private final SwapContext context;
  private final SwapRecord record;

  CutoverFinalizer(SwapContext context, SwapRecord record) {
    this.context = context;
    this.record = record;
  }

  /**
   * Promotes the target, then updates the cached handle, the name registry and the swap record.
   * Safe to repeat after a crash.
   *
   * @param source the source, in the role MOVED
   * @throws StaleRevisionException if the source has changed since it was read
   */
  void complete(LocatedTable source) {
    context
        .locator()
        .find(source.instance(), record.table(), defaultDeadline())
        .ifPresent(located -> context.tables().update(located.stored(), located.instance()));
    TableRegistration registered =
        context.registry().get(record.account(), record.name(), record.table(), defaultDeadline());
    // Check after reading the registration: if the table moves back later, that row is stale too.
    if (!new TargetProvisioner(context).isUnchanged(source)) {
      throw new StaleRevisionException(
          record.name() + " has changed since its cutover from '" + source.instance() + "'",
          source.stored().revision());
    }
    recordCutover(registered);
  }

  /**
   * Records the cutover in the name registry and the swap record.
   *
   * @param registered the registration, read before the caller confirmed that the target serves
   * @throws StaleRevisionException if either row has changed since it was read
   */
  void recordCutover(TableRegistration registered) {
    context.registry().move(registered, record.target(), defaultDeadline());
    context.onStep().accept(record.name(), SwapStep.REGISTERED);
    SwapRecord cutOver = record.afterCutover();
    // An abort came too late for this table but may have stopped related tables. Move it back, so
    // that they all end up on the same instance.
    boolean moveBack =
        record.state() == State.ABORTING && new ColocationPolicy(context).hasRelatedTables(record);
    context
        .records()
        .update(moveBack ? cutOver.withState(State.MOVING, "") : cutOver, defaultDeadline());
    context.onStep().accept(record.name(), SwapStep.RECORDED);
  }
}
