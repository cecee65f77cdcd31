package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Page;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.format.table.TableSwap.Role;
import java.util.Optional;

/**
 * Aborts or finishes a swap: stops dirty-key capture, deletes the inactive copy and clears the
 * dirty keys. The table stays on the instance that currently serves it.
 */
final class SwapCleanup {
  private static final int PAGE_SIZE = 500;

  private final SwapContext context;
  private final SwapRecord record;
  private final ChangeApplier applier;

  SwapCleanup(SwapContext context, SwapRecord record, ChangeApplier applier) {
    this.context = context;
    this.record = record;
    this.applier = applier;
  }

  /** Returns whether this aborts a {@code swap:back}, which returns the swap to CUT_OVER. */
  private boolean keepsBothCopies() {
    return record.state() == State.ABORTING && record.cutovers() > 0;
  }

  /**
   * Ends any write pause and, unless both copies are kept, stops dirty-key capture, whichever swap
   * started it. Never promotes an inactive copy. Always advances the revision, so that a previous
   * job owner cannot restart the pause or the capture.
   */
  void release(LocatedTable source) {
    TableSwap swap = source.swap();
    if (swap != null && swap.serves()) {
      swap = keepsBothCopies() ? swap.with(Role.SERVES) : null;
    }
    LocatedTable released = context.locator().alter(source, swap, defaultDeadline());
    context.tables().update(released.stored(), released.instance());
    context.onStep().accept(record.name(), SwapStep.RELEASED);
  }

  /** Deletes the inactive copy unless both are kept. Returns false while the drop is deferred. */
  boolean dropInactiveCopy() {
    return keepsBothCopies() || deleteInactiveCopy();
  }

  private boolean deleteInactiveCopy() {
    Optional<LocatedTable> copy =
        context.locator().describe(record.target(), record.table(), defaultDeadline());
    if (copy.isPresent() && copy.get().isLive() && isInactiveCopy(copy.get())) {
      new TargetProvisioner(context).delete(copy.get());
      copy = context.locator().describe(record.target(), record.table(), defaultDeadline());
    }
    if (copy.isPresent() && (!copy.get().isLive() || isInactiveCopy(copy.get()))) {
      return false;
    }
    context.onStep().accept(record.name(), SwapStep.DROPPED);
    return true;
  }

  private boolean isInactiveCopy(LocatedTable copy) {
    return copy.swap() != null && copy.swap().id().equals(record.id()) && !copy.swap().serves();
  }

  /** Clears dirty keys for one time slice, and updates the swap record once no cleanup remains. */
  void clearDirtyKeysAndEnd(LocatedTable source, Deadline until) {
    if (keepsBothCopies()) {
      context
          .records()
          .update(record.withState(State.CUT_OVER, record.problem()), defaultDeadline());
      context.onStep().accept(record.name(), SwapStep.RECORDED);
      return;
    }
    if (source.swap() != null) {
      end();
      return;
    }
    while (true) {
      Page page = applier.readDirtyKeys(source, null, PAGE_SIZE);
      if (page.entries().isEmpty()) {
        context.onStep().accept(record.name(), SwapStep.CLEARED);
        end();
        return;
      }
      applier.clearDirtyKeys(source, page.entries());
      if (until.hasPassed()) {
        return;
      }
    }
  }

  /**
   * Handles a source that no longer has the table. Records the cutover if the target serves,
   * reports a loss after an earlier cutover, and otherwise ends the swap.
   *
   * @return false if the caller must retry later
   */
  boolean handleMissingSource() {
    if (new SwapPreconditions(context).hasActiveIntent(record)) {
      // DeleteTable arrived after capture stopped. Wait until it has unregistered the name.
      return false;
    }
    Optional<TableRegistration> registered =
        context
            .registry()
            .find(record.account(), record.name(), defaultDeadline())
            .filter(found -> found.table().equals(record.table()));
    if (registered.isPresent()) {
      Optional<LocatedTable> other =
          context
              .locator()
              .describe(record.target(), record.table(), defaultDeadline())
              .filter(this::serves);
      if (other.isPresent()) {
        // The cutover committed before the source was lost.
        context.tables().update(other.get().stored(), other.get().instance());
        new CutoverFinalizer(context, record).recordCutover(registered.get());
        return true;
      }
      if (record.cutovers() > 0 && !isFinishingWithoutCopy()) {
        reportLostTable();
        return true;
      }
    }
    if (!deleteInactiveCopy()) {
      return false;
    }
    context
        .records()
        .update(
            record.withState(
                State.ENDED, "The table no longer exists on '" + record.source() + "'."),
            defaultDeadline());
    return true;
  }

  /** Returns whether the swap is finishing and no inactive copy remains to recover from. */
  boolean isFinishingWithoutCopy() {
    return record.state() == State.FINISHING
        && context.locator().describe(record.target(), record.table(), defaultDeadline()).isEmpty();
  }

  private boolean serves(LocatedTable copy) {
    return copy.serves() && copy.swap() != null && copy.swap().id().equals(record.id());
  }

  /**
   * Returns the swap to CUT_OVER with recovery advice. Deletes nothing, because the inactive copy
   * may hold the only remaining data.
   */
  void reportLostTable() {
    boolean recoverable =
        context
            .locator()
            .describe(record.target(), record.table(), defaultDeadline())
            .filter(
                copy ->
                    copy.isLive()
                        && isInactiveCopy(copy)
                        && TargetProvisioner.wasComplete(copy.swap()))
            .isPresent();
    String message =
        (recoverable
                ? "'%1$s' has lost the table. Nothing was deleted: '%2$s' has the copy from the "
                    + "last cutover, possibly with some later writes. Restore the database of '%1$s',"
                    + " or run swap:recover %3$s to serve that copy and lose the writes made since."
                : "'%1$s' has lost the table, and '%2$s' has no complete copy. Nothing was "
                    + "deleted. Restore the database of '%1$s'.")
            .formatted(record.source(), record.target(), record.name());
    context.records().update(record.withState(State.CUT_OVER, message), defaultDeadline());
  }

  private void end() {
    context.records().update(record.withState(State.ENDED, record.problem()), defaultDeadline());
    context.onStep().accept(record.name(), SwapStep.ENDED);
  }
}
