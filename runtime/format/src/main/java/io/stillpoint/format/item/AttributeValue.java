package io.stillpoint.format.item;

import io.stillpoint.api.bytes.Bytes;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An immutable value of one of DynamoDB's ten attribute types (Amazon DynamoDB API Reference,
 * {@code AttributeValue}).
 *
 * <p>Equality follows DynamoDB's {@code =} operator: numbers compare by value, and sets ignore
 * order. Collections keep insertion order; {@link CanonicalJson} sorts sets and map keys when
 * encoding.
 */
public sealed interface AttributeValue {

  /** Returns the attribute type. */
  Type type();

  /** The ten types, named as in DynamoDB JSON. */
  enum Type {
    S,
    N,
    B,
    BOOL,
    NULL,
    SS,
    NS,
    BS,
    M,
    L
  }

  /** A string. It may be empty or contain U+0000, but must not contain unpaired surrogates. */
  record S(String value) implements AttributeValue {
    public S {
      Objects.requireNonNull(value, "value");
    }

    @Override
    public Type type() {
      return Type.S;
    }
  }

  /** A number, range-checked and stripped of trailing zeros by {@link Numbers#normalize}. */
  record N(BigDecimal value) implements AttributeValue {
    public N {
      value = Numbers.normalize(value);
    }

    @Override
    public Type type() {
      return Type.N;
    }
  }

  /** A binary value, which may be empty. */
  record B(Bytes value) implements AttributeValue {
    public B {
      Objects.requireNonNull(value, "value");
    }

    @Override
    public Type type() {
      return Type.B;
    }
  }

  /** A Boolean value. */
  record Bool(boolean value) implements AttributeValue {
    @Override
    public Type type() {
      return Type.BOOL;
    }
  }

  /** The null value. */
  enum Null implements AttributeValue {
    INSTANCE;

    @Override
    public Type type() {
      return Type.NULL;
    }
  }

  /** A set of strings: not empty, no duplicates. */
  record SS(List<String> values) implements AttributeValue {
    public SS {
      values = EncodedList.immutable(values);
    }

    @Override
    public Type type() {
      return Type.SS;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof SS o && Sets.equal(values, o.values);
    }

    @Override
    public int hashCode() {
      return Sets.hash(values);
    }
  }

  /** A set of numbers: not empty, no duplicates by value. */
  record NS(List<BigDecimal> values) implements AttributeValue {
    public NS {
      if (!(values instanceof EncodedList)) {
        values = values.stream().map(Numbers::normalize).toList();
      }
    }

    @Override
    public Type type() {
      return Type.NS;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof NS o && Sets.equal(values, o.values);
    }

    @Override
    public int hashCode() {
      return Sets.hash(values);
    }
  }

  /** A set of byte strings: not empty, no duplicates. */
  record BS(List<Bytes> values) implements AttributeValue {
    public BS {
      values = EncodedList.immutable(values);
    }

    @Override
    public Type type() {
      return Type.BS;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof BS o && Sets.equal(values, o.values);
    }

    @Override
    public int hashCode() {
      return Sets.hash(values);
    }
  }

  /** A map that keeps insertion order. Keys may be empty strings. */
  record M(Map<String, AttributeValue> values) implements AttributeValue {
    public M {
      values = EncodedMap.immutable(values);
    }

    @Override
    public Type type() {
      return Type.M;
    }
  }

  /** A list. */
  record L(List<AttributeValue> values) implements AttributeValue {
    public L {
      values = EncodedList.immutable(values);
    }

    @Override
    public Type type() {
      return Type.L;
    }
  }

  static AttributeValue s(String value) {
    return new S(value);
  }

  /** Parses a number with {@link Numbers#parse}. */
  static AttributeValue n(String text) {
    return new N(Numbers.parse(text));
  }

  static AttributeValue n(long value) {
    return new N(BigDecimal.valueOf(value));
  }

  static AttributeValue b(Bytes value) {
    return new B(value);
  }

  static AttributeValue bool(boolean value) {
    return new Bool(value);
  }
}
