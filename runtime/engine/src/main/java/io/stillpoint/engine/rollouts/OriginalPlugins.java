package io.stillpoint.engine.rollouts;

import static io.stillpoint.engine.codec.FieldType.mapOf;
import static io.stillpoint.engine.deployment.signed.DeploymentFormat.DECLARATION;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.codec.RecordCodec;
import java.util.HashMap;
import java.util.Map;

/** What one server ran before each plugin's first rollout, in case that rollout is reverted. */
record OriginalPlugins(Map<String, Declaration> byKey) {
  static final OriginalPlugins EMPTY = new OriginalPlugins(Map.of());

  static final RecordCodec<OriginalPlugins> CODEC =
      RecordCodec.checksummed(
          "original plugins",
          1,
          fields ->
              new OriginalPlugins(
                  fields.required("originals", mapOf(DECLARATION), OriginalPlugins::byKey)));

  OriginalPlugins with(Declaration original) {
    Map<String, Declaration> copy = new HashMap<>(byKey);
    copy.put(original.key(), original);
    return new OriginalPlugins(copy);
  }

  OriginalPlugins without(String key) {
    Map<String, Declaration> copy = new HashMap<>(byKey);
    copy.remove(key);
    return new OriginalPlugins(copy);
  }
}
