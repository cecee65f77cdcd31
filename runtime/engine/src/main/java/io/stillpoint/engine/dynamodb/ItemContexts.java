package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.item.read.KeyLookup;
import io.stillpoint.engine.item.write.ItemAction;
import io.stillpoint.engine.item.write.UpdateAction;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.expression.KeyConditions;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.model.Select;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes DynamoDB's condition keys (Developer Guide, "Using IAM policy conditions for
 * fine-grained access control"). The arguments are the objects that the executors run, so a policy
 * cannot read a request differently than they do.
 */
public final class ItemContexts {
  /** The condition key for each attribute of a partition key. */
  private static final List<String> PARTITION_KEYS =
      List.of(
          ConditionKeys.LEADING_KEYS,
          ConditionKeys.SECOND_PARTITION_KEY_VALUES,
          ConditionKeys.THIRD_PARTITION_KEY_VALUES,
          ConditionKeys.FOURTH_PARTITION_KEY_VALUES);

  private ItemContexts() {}

  /** Returns a context that has one key with one value. */
  public static RequestContext of(String key, String value) {
    return asked -> asked.equals(key) ? List.of(value) : List.of();
  }

  /** Returns {@code Select}. A read without that parameter has the value that it implies. */
  public static RequestContext select(
      @Nullable Select requested, boolean hasProjection, @Nullable String index) {
    Select all = index == null ? Select.ALL_ATTRIBUTES : Select.ALL_PROJECTED_ATTRIBUTES;
    Select implied = hasProjection ? Select.SPECIFIC_ATTRIBUTES : all;
    return of(ConditionKeys.SELECT, (requested == null ? implied : requested).name());
  }

  /**
   * Returns {@code LeadingKeys} for items or their keys. An invalid key, which the executor
   * rejects, may add no value.
   */
  public static RequestContext leadingKeys(
      TableDefinition table, List<Map<String, AttributeValue>> items) {
    List<String> values = new ArrayList<>(items.size());
    KeyAttribute hash = table.key().hash();
    for (Map<String, AttributeValue> item : items) {
      AttributeValue value = item.get(hash.name());
      if (value != null && value.type() == hash.type()) {
        values.add(text(value));
      }
    }
    return asked -> asked.equals(ConditionKeys.LEADING_KEYS) ? values : List.of();
  }

  /**
   * Returns {@code LeadingKeys} for a query, and the keys for the other attributes of a partition
   * key.
   *
   * @param key of the table or index that is queried
   * @throws ServiceException VALIDATION if the query does not fit the key
   */
  public static RequestContext partition(KeySchema key, KeyConditions query) {
    Map<String, List<String>> values = new HashMap<>();
    List<AttributeValue> partition = query.forKey(key).partition();
    for (int i = 0; i < partition.size(); i++) {
      values.put(PARTITION_KEYS.get(i), List.of(text(partition.get(i))));
    }
    return asked -> values.getOrDefault(asked, List.of());
  }

  /** Gives equal keys the same text, so that {@code 7.0} cannot evade a rule about {@code 7}. */
  private static String text(AttributeValue value) {
    if (value instanceof AttributeValue.N number) {
      return number.value().toPlainString();
    }
    return value instanceof AttributeValue.B binary
        ? Base64.getEncoder().encodeToString(binary.value().array())
        : ((AttributeValue.S) value).value();
  }

  /** Returns {@code Attributes}. The collector runs when a policy first asks for them. */
  public static RequestContext attributes(Consumer<AttributeNames> collector) {
    return new RequestContext() {
      private volatile @Nullable List<String> collected;

      @Override
      public List<String> values(String asked) {
        if (!asked.equals(ConditionKeys.ATTRIBUTES)) {
          return List.of();
        }
        if (collected == null) {
          AttributeNames found = new AttributeNames();
          collector.accept(found);
          collected = List.copyOf(found.names);
        }
        return collected;
      }
    };
  }

  /** Collects the top-level attributes that a request names. Null adds nothing. Not thread-safe. */
  public static final class AttributeNames {
    private final Set<String> names = new LinkedHashSet<>();

    private AttributeNames() {}

    public AttributeNames add(Collection<String> more) {
      names.addAll(more);
      return this;
    }

    public AttributeNames add(@Nullable Condition condition) {
      return condition == null ? this : add(condition.attributes().mentioned());
    }

    public AttributeNames add(@Nullable Projection projection) {
      return projection == null ? this : add(projection.attributes().mentioned());
    }

    /** Adds the table's keys, which a read of a range has even if it does not name them. */
    public AttributeNames addKeysOf(TableDefinition table) {
      return add(table.key().attributes().stream().map(KeyAttribute::name).toList());
    }

    public AttributeNames add(KeyLookup lookup) {
      lookup.keys().forEach(key -> add(key.keySet()));
      return add(lookup.filter()).add(lookup.projection());
    }

    /** Also adds what an update only reads, since {@code SET a = b} would reveal {@code b}. */
    public AttributeNames add(ItemAction action) {
      if (action instanceof UpdateAction update && update.program() != null) {
        add(update.program().attributes().mentioned());
      }
      return add(action.key().keySet()).add(action.precondition().condition());
    }
  }
}
