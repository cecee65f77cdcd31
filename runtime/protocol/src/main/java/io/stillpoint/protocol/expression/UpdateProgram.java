package io.stillpoint.protocol.expression;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.UpdateAction.Effect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies an UpdateExpression whose placeholders have been resolved. Immutable and thread-safe.
 *
 * <p>Every action sees the item as it was before the update, and list indexes refer to the original
 * list. Elements set beyond the end of a list are appended in index order (Developer Guide, "Update
 * expressions").
 */
public final class UpdateProgram implements Weighted {
  /** DynamoDB's message for an update that makes an item too large. */
  public static final String TOO_LARGE =
      "Item size to update has exceeded the maximum allowed size";

  private final List<DocumentPath> targets;
  private final List<UpdateAction> actions;
  private final PathTree tree;
  private final ReferencedAttributes attributes;
  private final long givenBytes;
  private final long weight;

  /** Creates a program from parallel lists of targets and actions, and the trie of the targets. */
  UpdateProgram(
      List<DocumentPath> targets,
      List<UpdateAction> actions,
      PathTree tree,
      Binding binding,
      long givenBytes) {
    this.targets = List.copyOf(targets);
    this.actions = List.copyOf(actions);
    this.tree = tree;
    attributes = binding.attributes();
    weight = binding.weight();
    this.givenBytes = givenBytes;
  }

  /**
   * Returns the top-level attributes that the update modifies. The caller must reject key
   * attributes.
   */
  public Set<String> touchedTopLevel() {
    return Collections.unmodifiableSet(tree.attributes().keySet());
  }

  /**
   * Rejects an update whose SET and ADD actions are given more bytes than an item may have, however
   * small the item would stay. DynamoDB checks this before it reads the item, except in PartiQL.
   */
  public void checkOwnSize() {
    if (givenBytes > ItemSize.MAX_ITEM_SIZE) {
      throw ServiceException.validation(TOO_LARGE);
    }
  }

  @Override
  public long weight() {
    return weight;
  }

  /** Returns all attributes that the update reads or writes. */
  public ReferencedAttributes attributes() {
    return attributes;
  }

  /**
   * Computes the updated item without modifying the arguments.
   *
   * @param key the item's key attributes
   * @param old the current item, or null if it does not exist. It need only have the {@link
   *     #attributes} that the update names; the result then lacks the others too
   * @throws ServiceException if a path or operand type is invalid for this item, or the new values
   *     alone exceed the item size limit
   * @throws EvaluationTimeoutException if the deadline passes
   */
  public UpdateResult apply(
      Map<String, AttributeValue> key,
      @Nullable Map<String, AttributeValue> old,
      Deadline deadline) {
    if (old == null && actions.stream().noneMatch(UpdateAction::createsItem)) {
      // Observed in DynamoDB: an update with only REMOVE and DELETE actions does not create an
      // item.
      return new UpdateResult(null, Map.of(), Map.of());
    }
    Map<String, AttributeValue> before = old == null ? key : old;
    List<Effect> effects = effects(new Scope(before, deadline));
    Map<String, AttributeValue> item = attributes(before, tree, effects);
    if (effects.stream().anyMatch(Effect.Missing.class::isInstance)) {
      throw ServiceException.validation(
          "The provided expression refers to an attribute that does not exist in the item");
    }
    return new UpdateResult(
        item,
        old == null ? Map.of() : Projection.pick(old, tree, deadline),
        Projection.pick(item, tree, deadline));
  }

  /**
   * Evaluates the actions. No two targets overlap, so each new value is a separate part of the
   * result. Stopping at the size limit keeps {@code SET a = l, b = l, ...} from multiplying an
   * item.
   */
  private List<Effect> effects(Scope scope) {
    List<Effect> effects = new ArrayList<>(actions.size());
    long size = 0;
    for (int i = 0; i < actions.size(); i++) {
      Effect effect = actions.get(i).effect(scope, scope.valueAt(targets.get(i)));
      size += effect instanceof Effect.Put put ? ItemSize.of(put.value()) : 0;
      if (size > ItemSize.MAX_ITEM_SIZE) {
        throw ServiceException.validation(TOO_LARGE);
      }
      effects.add(effect);
    }
    return effects;
  }

  private static Map<String, AttributeValue> attributes(
      Map<String, AttributeValue> before, PathTree tree, List<Effect> effects) {
    Map<String, AttributeValue> after = new LinkedHashMap<>(before);
    tree.attributes()
        .forEach((name, subtree) -> {
          AttributeValue value = updateValue(before.get(name), subtree, effects);
          if (value == null) {
            after.remove(name);
          } else {
            after.put(name, value);
          }
        });
    return after;
  }

  private static List<AttributeValue> updateList(
      List<AttributeValue> before, PathTree tree, List<Effect> effects) {
    List<AttributeValue> after = new ArrayList<>();
    for (int i = 0; i < before.size(); i++) {
      PathTree subtree = tree.elements().get(i);
      addIfPresent(
          after, subtree == null ? before.get(i) : updateValue(before.get(i), subtree, effects));
    }
    for (PathTree appended : tree.elements().tailMap(before.size()).values()) {
      addIfPresent(after, updateValue(null, appended, effects));
    }
    return after;
  }

  private static void addIfPresent(List<AttributeValue> list, @Nullable AttributeValue value) {
    if (value != null) {
      list.add(value);
    }
  }

  /** Returns the updated value, or null if the update leaves no value at this path. */
  private static @Nullable AttributeValue updateValue(
      @Nullable AttributeValue before, PathTree tree, List<Effect> effects) {
    if (tree.isLeaf()) {
      Effect effect = effects.get(tree.pathIndex());
      if (effect instanceof Effect.Put put) {
        return put.value();
      }
      return effect instanceof Effect.Remove ? null : before;
    }
    if (before instanceof AttributeValue.M map && !tree.attributes().isEmpty()) {
      return new AttributeValue.M(attributes(map.values(), tree, effects));
    }
    if (before instanceof AttributeValue.L list && !tree.elements().isEmpty()) {
      return new AttributeValue.L(updateList(list.values(), tree, effects));
    }
    throw ServiceException.validation(
        "The document path provided in the update expression is invalid for update");
  }
}
