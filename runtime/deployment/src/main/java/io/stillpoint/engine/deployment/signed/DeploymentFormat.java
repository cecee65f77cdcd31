package io.stillpoint.engine.deployment.signed;

import static io.stillpoint.engine.codec.FieldType.BOOLEAN;
import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.mapOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;
import static io.stillpoint.engine.codec.FieldType.setOf;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Instance;
import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.Declaration.Settings;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.Operators.Operator;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Fields;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import java.util.Optional;

/** Declares how this package's records are stored. */
public final class DeploymentFormat {
  private static final Layout<Plugin> PLUGIN =
      fields ->
          new Plugin(
              fields.required("bundle", TEXT, Plugin::bundle),
              fields.required("origin", enumOf(Plugin.Origin.class), Plugin::origin),
              fields.required("version", TEXT, Plugin::version),
              fields.required("sha256", TEXT, Plugin::sha256));

  private static final Layout<Instance> INSTANCE =
      fields ->
          new Instance(
              fields.required("name", TEXT, Instance::name),
              fields.required("pid", TEXT, Instance::pid),
              fields.required("settings", mapOf(TEXT), Instance::settings));

  private static final Layout<Settings> SETTINGS =
      fields ->
          new Settings(
              fields.required("pid", TEXT, Settings::pid),
              fields.required("values", mapOf(TEXT), Settings::values));

  private enum Kind {
    PLUGIN,
    INSTANCE,
    SETTINGS
  }

  public static final FieldType<Declaration> DECLARATION = objectOf(DeploymentFormat::declaration);

  private static final Layout<Terms> TERMS =
      fields ->
          new Terms(
              fields.required("occasion", enumOf(Occasion.class), Terms::occasion),
              fields.required("discard", BOOLEAN, Terms::discard),
              fields.required("schemaUpgrade", BOOLEAN, Terms::schemaUpgrade));

  private static final Layout<Receipt> RECEIPT =
      fields ->
          new Receipt(
              fields.required("status", enumOf(Receipt.Status.class), Receipt::status),
              fields.required("proven", BOOLEAN, Receipt::proven),
              fields.optionalText("obstacle", Receipt::obstacle));

  private static final Layout<Rollout> ROLLOUT =
      fields ->
          new Rollout(
              fields.required("id", TEXT, Rollout::id),
              fields.required("change", DECLARATION, Rollout::change),
              fields.required("replaced", DECLARATION, Rollout::replaced),
              fields.inline(TERMS, Rollout::terms),
              fields.required("started", ISO_TIME, Rollout::started),
              fields.required("state", enumOf(Rollout.State.class), Rollout::state),
              fields.required("servers", listOf(TEXT), Rollout::servers),
              receipt(fields),
              fields.optionalText("problem", Rollout::problem));

  private static final Layout<Operator> OPERATOR =
      fields ->
          new Operator(
              fields.required("name", TEXT, Operator::name),
              fields.required(
                  "permissions", setOf(enumOf(Permission.class)), Operator::permissions),
              fields.required("created", ISO_TIME, Operator::created));

  public static final FieldType<Withdrawal> WITHDRAWAL =
      TEXT.as(
          "a withdrawal",
          text -> Withdrawal.parse(text).orElseThrow(IllegalArgumentException::new),
          Withdrawal::toString);

  private static final Layout<DeploymentRecord> CONTENT =
      fields ->
          new DeploymentRecord(
              fields.required("declared", mapOf(DECLARATION), DeploymentRecord::declared),
              fields.required("previous", mapOf(DECLARATION), DeploymentRecord::previous),
              fields.required("rollouts", listOf(objectOf(ROLLOUT)), DeploymentRecord::rollouts),
              fields.required("operators", mapOf(objectOf(OPERATOR)), DeploymentRecord::operators),
              fields.required("triggers", mapOf(TEXT), DeploymentRecord::triggers),
              fields.required(
                  "access", mapOf(objectOf(AccessFormat::definition)), DeploymentRecord::access),
              fields.required("withdrawn", setOf(WITHDRAWAL), DeploymentRecord::withdrawn));

  private static final Layout<Revision> REVISION_LAYOUT =
      fields -> {
        fields.format("format", 5);
        return new Revision(
            fields.required("revision", LONG, Revision::number),
            fields.required("id", TEXT, Revision::id),
            fields.required("ancestors", mapOf(LONG), Revision::ancestors),
            fields.inline(CONTENT, Revision::content));
      };

  static final RecordCodec<Revision> REVISION =
      RecordCodec.json("deployment record", REVISION_LAYOUT);

  /** Stores the absence of a value as an empty text. */
  private static final FieldType<Optional<String>> TEXT_OR_NONE =
      TEXT.as(
          "a text",
          text -> text.isEmpty() ? Optional.empty() : Optional.of(text),
          value -> value.orElse(""));

  static final RecordCodec<RememberedRecord> COPY =
      RecordCodec.json(
          "copy of the deployment record",
          fields ->
              new RememberedRecord(
                  fields.required("deployment", TEXT_OR_NONE, RememberedRecord::deployment),
                  fields.required(
                      "revision", objectOf(REVISION_LAYOUT), RememberedRecord::revision),
                  fields.required("withdrawn", setOf(WITHDRAWAL), RememberedRecord::withdrawn),
                  fields.required(
                      "setAside", listOf(objectOf(REVISION_LAYOUT)), RememberedRecord::setAside)));

  private DeploymentFormat() {}

  private static Declaration declaration(Fields<Declaration> fields) {
    return switch (fields.required("kind", enumOf(Kind.class), DeploymentFormat::kindOf)) {
      case PLUGIN -> fields.inline(PLUGIN, Plugin.class::cast);
      case INSTANCE -> fields.inline(INSTANCE, Instance.class::cast);
      case SETTINGS -> fields.inline(SETTINGS, Settings.class::cast);
    };
  }

  private static Kind kindOf(Declaration declaration) {
    if (declaration instanceof Plugin) {
      return Kind.PLUGIN;
    }
    return declaration instanceof Instance ? Kind.INSTANCE : Kind.SETTINGS;
  }

  private static Receipt receipt(Fields<Rollout> fields) {
    Receipt stored =
        fields.optional(
            "receipt",
            objectOf(RECEIPT),
            rollout -> rollout.receipt().equals(Receipt.NONE) ? null : rollout.receipt());
    return stored == null ? Receipt.NONE : stored;
  }
}
