package io.stillpoint.engine.deployment.signed;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.mapOf;

import io.stillpoint.engine.admin.AccessDefinition;
import io.stillpoint.engine.admin.IssuerDefinition;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Fields;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import java.time.Duration;

/** Declares how the deployment record stores roles and issuers. */
public final class AccessFormat {
  private enum Kind {
    ROLE,
    ISSUER
  }

  private static final FieldType<Duration> SECONDS =
      LONG.as("a duration", Duration::ofSeconds, Duration::toSeconds);

  private static final Layout<RoleDefinition> ROLE =
      fields ->
          new RoleDefinition(
              fields.required("account", TEXT, RoleDefinition::account),
              fields.required("name", TEXT, RoleDefinition::name),
              fields.required("policies", mapOf(TEXT), RoleDefinition::policies),
              fields.optionalText("trust", RoleDefinition::trust),
              fields.required("tags", mapOf(TEXT), RoleDefinition::tags),
              fields.required("maxSession", SECONDS, RoleDefinition::maxSession));

  private static final Layout<IssuerDefinition> ISSUER =
      fields ->
          new IssuerDefinition(
              fields.required("account", TEXT, IssuerDefinition::account),
              fields.required("url", TEXT, IssuerDefinition::url),
              fields.required("audiences", listOf(TEXT), IssuerDefinition::audiences),
              fields.optionalText("jwks", IssuerDefinition::jwks),
              fields.optionalText("jwksUrl", IssuerDefinition::jwksUrl),
              fields.optionalText("certificates", IssuerDefinition::certificates));

  private AccessFormat() {}

  /** Returns the bytes that the roles and issuers take in a stored record. */
  public static int sizeIn(DeploymentRecord record) {
    RecordCodec<AccessDefinition> codec =
        RecordCodec.json("role or issuer", AccessFormat::definition);
    return record.access().values().stream().mapToInt(each -> codec.encode(each).length()).sum();
  }

  static AccessDefinition definition(Fields<AccessDefinition> fields) {
    return switch (fields.required("kind", enumOf(Kind.class), AccessFormat::kindOf)) {
      case ROLE -> fields.inline(ROLE, RoleDefinition.class::cast);
      case ISSUER -> fields.inline(ISSUER, IssuerDefinition.class::cast);
    };
  }

  private static Kind kindOf(AccessDefinition definition) {
    return definition instanceof RoleDefinition ? Kind.ROLE : Kind.ISSUER;
  }
}
