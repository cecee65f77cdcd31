package io.stillpoint.system.dynamics;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.StorageEngine;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Stores each sort key that is not empty behind a prefix. The order stays the same, so the backend
 * is correct on data that it wrote itself.
 */
final class RecodedSortKeys {
  private static final Bytes PREFIX = Bytes.utf8("~");
  private static final List<Class<?>> WRAPPED =
      List.of(
          StorageEngine.class,
          KeyLock.class,
          SnapshotEngine.class,
          TableSnapshot.class,
          EntryCursor.class);

  private RecodedSortKeys() {}

  static Object wrap(Class<?> type, Object real) {
    if (!WRAPPED.contains(type)) {
      return real;
    }
    return DefectiveComponent.proxy(
        type,
        (proxy, method, arguments) -> {
          if (arguments != null) {
            Arrays.setAll(arguments, i -> recode(arguments[i], RecodedSortKeys::encode));
          }
          return recode(
              DefectiveComponent.forward(real, method, arguments), RecodedSortKeys::decode);
        });
  }

  private static Bytes encode(Bytes sort) {
    return sort == null || sort.isEmpty() ? sort : PREFIX.concat(sort);
  }

  private static Bytes decode(Bytes stored) {
    return stored.startsWith(PREFIX) ? stored.slice(PREFIX.length(), stored.length()) : stored;
  }

  /** Copies an argument or a result of the SPI, and converts each sort key in it. */
  private static Object recode(Object value, UnaryOperator<Bytes> code) {
    if (value instanceof EntryKey key) {
      return new EntryKey(key.partition(), code.apply(key.sort()));
    } else if (value instanceof SortRange range) {
      return new SortRange(code.apply(range.from()), code.apply(range.to()));
    } else if (value instanceof CompletionStage<?> stage) {
      return stage.thenApply(result -> recode(result, code));
    } else if (value instanceof Optional<?> optional) {
      return optional.map(present -> recode(present, code));
    } else if (value instanceof List<?> list) {
      return list.stream().map(element -> recode(element, code)).toList();
    } else if (value instanceof Map<?, ?> map) {
      Map<Object, Object> copy = new HashMap<>(map);
      copy.replaceAll((key, element) -> recode(element, code));
      return copy;
    }
    for (Class<?> type : WRAPPED) {
      if (type.isInstance(value)) {
        return wrap(type, value);
      }
    }
    return value instanceof Record record ? recodeComponents(record, code) : value;
  }

  private static Object recodeComponents(Record record, UnaryOperator<Bytes> code) {
    RecordComponent[] components = record.getClass().getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    try {
      for (int i = 0; i < components.length; i++) {
        types[i] = components[i].getType();
        values[i] = recode(components[i].getAccessor().invoke(record), code);
      }
      return record.getClass().getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
