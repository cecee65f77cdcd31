package io.stillpoint.api.storage;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A precondition on an entry. A batch is applied only if all of its expectations hold. */
public sealed interface Expectation {
  /** Always holds. */
  enum Any implements Expectation {
    INSTANCE
  }

  /** Holds if the entry does not exist. */
  enum Absent implements Expectation {
    INSTANCE
  }

  /** Holds if the entry exists and has the given write ID. */
  record WrittenBy(WriteId writeId) implements Expectation {
    public WrittenBy {
      Objects.requireNonNull(writeId, "writeId");
    }
  }

  static Expectation any() {
    return Any.INSTANCE;
  }

  static Expectation absent() {
    return Absent.INSTANCE;
  }

  static Expectation writtenBy(WriteId writeId) {
    return new WrittenBy(writeId);
  }

  /** Expects an entry to be unchanged since it was read. Pass null if it was absent. */
  static Expectation unchanged(@Nullable Entry read) {
    return read == null ? absent() : writtenBy(read.writeId());
  }

  /** Tests this expectation against the stored entry, which is null if absent. */
  default boolean isMetBy(@Nullable Entry current) {
    if (this instanceof WrittenBy written) {
      return current != null && current.writeId().equals(written.writeId());
    }
    return this == Any.INSTANCE || current == null;
  }
}
