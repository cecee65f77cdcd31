package io.stillpoint.tck.history;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of one key at one instant: either absent, or the item's non-key attributes. Immutable.
 * The hash code is cached because comparing images dominates the linearizability search.
 */
public final class Image {
  /** No item. */
  public static final Image ABSENT = new Image(false, Map.of());

  private final boolean exists;
  private final Map<String, String> attributes;
  private final int hash;

  /**
   * Creates an image.
   *
   * @param exists whether the item exists
   * @param attributes values in the {@link Values} encoding, by name; empty for an absent item
   */
  @JsonCreator
  public Image(
      @JsonProperty("exists") boolean exists,
      @JsonProperty("attributes") Map<String, String> attributes) {
    this.exists = exists;
    this.attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    if (!exists && !attributes.isEmpty()) {
      throw new IllegalArgumentException("An absent item cannot have attributes: " + attributes);
    }
    this.hash = 31 * this.attributes.hashCode() + Boolean.hashCode(exists);
  }

  /** Returns an item with the given non-key attributes. */
  public static Image of(Map<String, String> attributes) {
    return new Image(true, attributes);
  }

  /** Returns an item whose only non-key attribute is the string {@code v}. */
  public static Image v(String value) {
    return of(Map.of("v", Values.s(value)));
  }

  @JsonProperty
  public boolean exists() {
    return exists;
  }

  /** Returns the non-key attributes in the {@link Values} encoding. */
  @JsonProperty
  public Map<String, String> attributes() {
    return attributes;
  }

  /** Returns an attribute's value, or null if the item lacks it. */
  public @Nullable String get(String attribute) {
    return attributes.get(attribute);
  }

  /**
   * Returns the part of the item that a view exposes, or {@link #ABSENT} if the view excludes it.
   */
  public Image project(View view) {
    if (!exists || !attributes.keySet().containsAll(view.required())) {
      return ABSENT;
    }
    if (view.attributes() == null) {
      return this;
    }
    Set<String> kept = view.attributes();
    Map<String, String> projected = new TreeMap<>(attributes);
    projected.keySet().retainAll(kept);
    return of(projected);
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Image o
            && hash == o.hash
            && exists == o.exists
            && attributes.equals(o.attributes));
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public String toString() {
    return exists ? attributes.toString() : "nothing";
  }
}
