package io.stillpoint.protocol.validation;

import java.util.List;

/**
 * The schema of a request or request member, used by {@link TypeCheck} and {@link ConstraintCheck}.
 * Shapes carry the names of DynamoDB's own Java classes because its error messages quote them.
 */
public sealed interface Shape {

  /** The scalar types. */
  enum Scalar implements Shape {
    STRING("String"),
    BOOLEAN("Boolean"),
    INTEGER("Integer"),
    LONG("Long"),
    BLOB("Blob"),
    /** Seconds since the epoch. */
    DATE("Date");

    private final String className;

    Scalar(String className) {
      this.className = className;
    }

    String className() {
      return className;
    }
  }

  /** An attribute value in DynamoDB JSON. */
  enum Attribute implements Shape {
    VALUE
  }

  /** Any JSON value. Used for unsupported parameters, which are rejected regardless of content. */
  enum Any implements Shape {
    ANY
  }

  /**
   * A list.
   *
   * @param inner whether the list is nested in another collection, which changes DynamoDB's type
   *     error
   */
  record ListOf(Shape element, boolean inner) implements Shape {}

  /**
   * A map with string keys.
   *
   * @param className the value's class name in DynamoDB's error messages
   * @param inner as for {@link ListOf}
   */
  record MapOf(Shape value, String className, boolean inner) implements Shape {}

  /**
   * A structure.
   *
   * @param inCollection whether the structure is a list element or map value, which changes
   *     DynamoDB's type error
   */
  record Struct(String name, boolean inCollection, List<Member> members) implements Shape {
    String className() {
      return PACKAGE + name;
    }
  }

  /**
   * A member of a structure.
   *
   * @param path the member's name in constraint errors
   * @param constraints the constraints, in reporting order
   */
  record Member(String name, String path, Shape shape, List<Constraint> constraints) {
    /** Returns a member with the same shape and constraints, but another name. */
    public Member named(String newName) {
      return member(newName, shape, constraints.toArray(Constraint[]::new));
    }
  }

  /** The package prefix of class names in DynamoDB's error messages. */
  String PACKAGE = "com.amazonaws.dynamodb.v20120810.";

  static Member member(String name, Shape shape, Constraint... constraints) {
    String path = Character.toLowerCase(name.charAt(0)) + name.substring(1);
    return new Member(name, path, shape, List.of(constraints));
  }

  static Member string(String name, Constraint... constraints) {
    return member(name, Scalar.STRING, constraints);
  }

  /** Returns the shape of a request, or of a structure that is a member of another structure. */
  static Struct struct(String name, Member... members) {
    return new Struct(name, false, List.of(members));
  }

  /** Returns the shape of a structure inside a list or map. */
  static Struct element(String name, Member... members) {
    return new Struct(name, true, List.of(members));
  }

  static Shape list(Shape element) {
    return new ListOf(element, false);
  }

  static Shape innerList(Shape element) {
    return new ListOf(element, true);
  }

  static Shape map(Shape value, String className) {
    return new MapOf(value, className, false);
  }

  /** Returns the shape of an item or key. */
  static Shape attributes() {
    return new MapOf(Attribute.VALUE, PACKAGE + "AttributeValue", false);
  }

  /** Returns the shape of an item or key inside a list. */
  static Shape innerAttributes() {
    return new MapOf(Attribute.VALUE, PACKAGE + "AttributeValue", true);
  }

  /** Returns the shape of ExpressionAttributeNames. */
  static Shape names() {
    return new MapOf(Scalar.STRING, "java.lang.String", false);
  }

  /** Returns whether any member nested in this shape has a constraint. */
  default boolean hasConstraints() {
    if (this instanceof Struct struct) {
      for (Member member : struct.members()) {
        if (!member.constraints().isEmpty() || member.shape().hasConstraints()) {
          return true;
        }
      }
      return false;
    }
    if (this instanceof ListOf list) {
      return list.element().hasConstraints();
    }
    return this instanceof MapOf map && map.value().hasConstraints();
  }
}
