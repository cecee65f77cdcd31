package io.stillpoint.engine.access;

import static io.stillpoint.engine.codec.FieldType.BOOLEAN;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.listOf;

import io.stillpoint.engine.codec.Fields;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.request.Role;
import java.util.List;

/** The role of an access key. */
public sealed interface KeyRole {
  /** Returns the name that operators use. */
  String name();

  /**
   * One of the three built-in roles.
   *
   * @param tablePatterns table names in which {@code *} matches any characters; empty for all
   *     tables
   */
  record BuiltIn(Role role, List<String> tablePatterns) implements KeyRole {
    private static final Layout<BuiltIn> LAYOUT =
        fields ->
            new BuiltIn(
                fields.required("role", enumOf(Role.class), BuiltIn::role),
                fields.required("tables", listOf(TEXT), BuiltIn::tablePatterns));

    public BuiltIn {
      tablePatterns = List.copyOf(tablePatterns);
    }

    @Override
    public String name() {
      return role.toString();
    }
  }

  /** A declared role. Only the ID counts, so a later role of this name does not inherit the key. */
  record Declared(String id, String name) implements KeyRole {
    private static final Layout<Declared> LAYOUT =
        fields ->
            new Declared(
                fields.required("roleId", TEXT, Declared::id),
                fields.required("role", TEXT, Declared::name));
  }

  static KeyRole layout(Fields<KeyRole> fields) {
    return fields.required("builtIn", BOOLEAN, BuiltIn.class::isInstance)
        ? fields.inline(BuiltIn.LAYOUT, BuiltIn.class::cast)
        : fields.inline(Declared.LAYOUT, Declared.class::cast);
  }
}
