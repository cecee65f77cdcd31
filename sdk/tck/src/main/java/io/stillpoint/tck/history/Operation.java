package io.stillpoint.tck.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.stream.Collectors;

/** The parts of a request that matter for checking a history. Immutable. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "op")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Operation.Write.class, name = "write"),
  @JsonSubTypes.Type(value = Operation.Transaction.class, name = "transaction"),
  @JsonSubTypes.Type(value = Operation.Read.class, name = "read")
})
public sealed interface Operation {

  /** The {@code ReturnValues} parameter of a write. */
  enum Returns {
    NONE,
    ALL_OLD,
    ALL_NEW
  }

  /**
   * A PutItem, DeleteItem or UpdateItem request, or one element of a BatchWriteItem request. Batch
   * elements are separate operations because they take effect independently.
   */
  record Write(Key key, Mutation mutation, Condition condition, Returns returns)
      implements Operation {
    public static Write put(Key key, Image image) {
      return new Write(key, new Mutation.Put(image), Condition.ALWAYS, Returns.NONE);
    }

    public static Write delete(Key key) {
      return new Write(key, new Mutation.Delete(), Condition.ALWAYS, Returns.NONE);
    }

    /** Creates an {@code ADD attribute delta} update that returns the new item. */
    public static Write add(Key key, String attribute, long delta) {
      return new Write(
          key, Mutation.Update.add(attribute, delta), Condition.ALWAYS, Returns.ALL_NEW);
    }

    public Write when(Condition newCondition) {
      return new Write(key, mutation, newCondition, returns);
    }

    public Write returning(Returns newReturns) {
      return new Write(key, mutation, condition, newReturns);
    }

    @Override
    public String toString() {
      return mutation + " at " + key + condition;
    }
  }

  /** A TransactWriteItems request, which writes distinct keys atomically. */
  record Transaction(List<Write> writes) implements Operation {
    public Transaction {
      writes = List.copyOf(writes);
      if (writes.stream().map(Write::key).distinct().count() != writes.size()) {
        throw new IllegalArgumentException("A transaction must not contain the same key twice");
      }
    }

    @Override
    public String toString() {
      return writes.stream()
          .map(Write::toString)
          .collect(Collectors.joining("; ", "transaction [", "]"));
    }
  }

  /** The kind of read request, which determines its consistency guarantee. */
  enum Source {
    GET,
    BATCH_GET,
    QUERY,
    SCAN,
    /** TransactGetItems, the only kind that reads all of its keys at one instant. */
    TRANSACT_GET,
    /** The final dump, taken after all clients have stopped. */
    FINAL
  }

  /**
   * A read of one or more keys.
   *
   * @param source the kind of request
   * @param keys the keys that the response covers, including absent ones
   * @param consistent true for a strongly consistent read
   * @param view the part of each item that the read returns
   */
  record Read(Source source, List<Key> keys, boolean consistent, View view) implements Operation {
    public Read {
      keys = List.copyOf(keys);
    }

    public static Read get(Key key) {
      return new Read(Source.GET, List.of(key), true, View.TABLE);
    }

    public static Read eventual(Key key) {
      return new Read(Source.GET, List.of(key), false, View.TABLE);
    }

    public static Read snapshot(List<Key> keys) {
      return new Read(Source.TRANSACT_GET, keys, true, View.TABLE);
    }

    @Override
    public String toString() {
      return (consistent ? "" : "eventually consistent ")
          + source.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ')
          + (view.index().isEmpty() ? "" : " through index " + view.index())
          + " of "
          + (keys.size() == 1 ? keys.get(0).toString() : keys.size() + " keys");
    }
  }
}
