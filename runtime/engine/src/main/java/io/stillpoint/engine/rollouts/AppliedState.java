package io.stillpoint.engine.rollouts;

import static io.stillpoint.engine.codec.FieldType.mapOf;
import static io.stillpoint.engine.deployment.signed.DeploymentFormat.DECLARATION;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.codec.RecordCodec;
import java.util.HashMap;
import java.util.Map;

/**
 * What one server has done with the declarations of plugins.
 *
 * @param applied by key, those that it has applied completely
 * @param originals by key, what it ran before a key's first rollout, in case that is reverted
 */
record AppliedState(Map<String, Declaration> applied, Map<String, Declaration> originals) {
  static final AppliedState EMPTY = new AppliedState(Map.of(), Map.of());

  static final RecordCodec<AppliedState> CODEC =
      RecordCodec.checksummed(
          "applied declarations",
          1,
          fields ->
              new AppliedState(
                  fields.required("applied", mapOf(DECLARATION), AppliedState::applied),
                  fields.required("originals", mapOf(DECLARATION), AppliedState::originals)));

  AppliedState withApplied(Declaration declaration) {
    return new AppliedState(with(applied, declaration), originals);
  }

  AppliedState withoutApplied(String key) {
    return new AppliedState(without(applied, key), originals);
  }

  AppliedState withOriginal(Declaration original) {
    return new AppliedState(applied, with(originals, original));
  }

  AppliedState withoutOriginal(String key) {
    return new AppliedState(applied, without(originals, key));
  }

  private static Map<String, Declaration> with(Map<String, Declaration> all, Declaration added) {
    Map<String, Declaration> copy = new HashMap<>(all);
    copy.put(added.key(), added);
    return copy;
  }

  private static Map<String, Declaration> without(Map<String, Declaration> all, String key) {
    Map<String, Declaration> copy = new HashMap<>(all);
    copy.remove(key);
    return copy;
  }
}
