package io.stillpoint.tck.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The change that a write makes to an item. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "do")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Mutation.Put.class, name = "put"),
  @JsonSubTypes.Type(value = Mutation.Delete.class, name = "delete"),
  @JsonSubTypes.Type(value = Mutation.Update.class, name = "update"),
  @JsonSubTypes.Type(value = Mutation.Check.class, name = "check")
})
public sealed interface Mutation {
  /** Returns the item's state after this mutation. */
  Image apply(Image before);

  /** Replaces the item. */
  record Put(Image image) implements Mutation {
    public Put {
      if (!image.exists()) {
        throw new IllegalArgumentException("Cannot put an absent item; use Delete instead");
      }
    }

    @Override
    public Image apply(Image before) {
      return image;
    }

    @Override
    public String toString() {
      return "put " + image;
    }
  }

  /** Removes the item if it exists. */
  record Delete() implements Mutation {
    @Override
    public Image apply(Image before) {
      return Image.ABSENT;
    }

    @Override
    public String toString() {
      return "delete";
    }
  }

  /**
   * Models UpdateItem, which creates a missing item unless the update has only REMOVE actions. The
   * DynamoDB API reference omits that exception; Stillpoint implements it, and ScyllaDB
   * Alternator's tests record the same behavior for DynamoDB.
   *
   * @param set the attributes to assign
   * @param add the increments for numeric attributes; a missing attribute counts as 0
   * @param remove the attributes to remove
   */
  record Update(Map<String, String> set, Map<String, Long> add, Set<String> remove)
      implements Mutation {
    public Update {
      set.values().forEach(Values::type);
    }

    /** {@code ADD attribute delta}. */
    public static Update add(String attribute, long delta) {
      return new Update(Map.of(), Map.of(attribute, delta), Set.of());
    }

    /** {@code SET attribute = value}. */
    public static Update set(String attribute, String value) {
      return new Update(Map.of(attribute, value), Map.of(), Set.of());
    }

    /** {@code REMOVE attribute}. */
    public static Update remove(String attribute) {
      return new Update(Map.of(), Map.of(), Set.of(attribute));
    }

    @Override
    public Image apply(Image before) {
      if (!before.exists() && !remove.isEmpty() && set.isEmpty() && add.isEmpty()) {
        return Image.ABSENT;
      }
      Map<String, String> after = new TreeMap<>(before.attributes());
      after.putAll(set);
      add.forEach((name, delta) -> after.merge(name, Values.n(delta), Values::sum));
      after.keySet().removeAll(remove);
      return Image.of(after);
    }

    @Override
    public String toString() {
      return "update"
          + (set.isEmpty() ? "" : " SET " + set)
          + (add.isEmpty() ? "" : " ADD " + add)
          + (remove.isEmpty() ? "" : " REMOVE " + remove);
    }
  }

  /** Models a transaction's ConditionCheck, which leaves the item unchanged. */
  record Check() implements Mutation {
    @Override
    public Image apply(Image before) {
      return before;
    }

    @Override
    public String toString() {
      return "check";
    }
  }
}
