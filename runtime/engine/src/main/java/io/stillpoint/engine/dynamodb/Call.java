package io.stillpoint.engine.dynamodb;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A parsed request that is ready to run. */
public interface Call {
  /**
   * Returns the tables that the call accesses, which determine the bulkheads it must enter. An
   * empty list selects the home instance.
   */
  List<TableRef> tables();

  /** Returns what the caller's policies must allow. A call that declares nothing is denied. */
  List<Access> accesses();

  /** Returns the parts that its accesses name, whose denials the audit trail records. */
  default List<CallPart> parts() {
    return List.of();
  }

  /**
   * Returns the tables that logs and metrics name. A stream, backup, import or export stands for
   * the table in its ARN, which need not exist any more.
   */
  default List<TableRef> resources() {
    return tables();
  }

  /** Returns true if this call only reads although its operation can write, as PartiQL can. */
  default boolean isReadOnly() {
    return false;
  }

  /** Returns whether {@link #run} blocks, and so needs a worker thread. */
  default boolean isBlocking() {
    return false;
  }

  /**
   * Starts the call. It may throw, or fail the stage, with a {@code ServiceException} for an API
   * error or a {@code StorageException} if a backend fails.
   *
   * @return the response as JSON. Dependent actions may run on a backend thread and must not block
   */
  CompletionStage<Bytes> run(CallContext context);

  /**
   * Returns a call that does not block. A server without access keys asks for its accesses only if
   * a table has a resource policy.
   */
  static Call of(List<TableRef> tables, Supplier<List<Access>> accesses, Body body) {
    return new Simple(tables, tables, accesses, false, body);
  }

  /** Returns a call that runs on a worker thread, and that its table's instance admits. */
  static Call blocking(Access access, BlockingBody body) {
    List<TableRef> tables = tablesOf(List.of(access));
    return new Simple(tables, tables, () -> List.of(access), true, adapt(body));
  }

  /** Returns a blocking call that the home instance admits. */
  static Call control(List<Access> accesses, BlockingBody body) {
    return new Simple(List.of(), tablesOf(accesses), () -> accesses, true, adapt(body));
  }

  static Call control(Access access, BlockingBody body) {
    return control(List.of(access), body);
  }

  private static List<TableRef> tablesOf(List<Access> accesses) {
    return accesses.stream()
        .flatMap(access -> Stream.ofNullable(access.table()))
        .distinct()
        .toList();
  }

  private static Body adapt(BlockingBody body) {
    return context -> Stages.completed(body.run(context));
  }

  /** A call that delegates to a function. */
  record Simple(
      List<TableRef> tables,
      List<TableRef> resources,
      Supplier<List<Access>> declared,
      boolean isBlocking,
      Body body)
      implements Call {
    @Override
    public List<Access> accesses() {
      return declared.get();
    }

    @Override
    public CompletionStage<Bytes> run(CallContext context) {
      return body.run(context);
    }
  }

  /** The implementation of a call. */
  @FunctionalInterface
  interface Body {
    /** Starts the call as specified by {@link Call#run}. */
    CompletionStage<Bytes> run(CallContext context);
  }

  /** The implementation of a blocking call. */
  @FunctionalInterface
  interface BlockingBody {
    /** Runs the call and returns the response as JSON. */
    Bytes run(CallContext context);
  }
}
