package io.stillpoint.support.config;

import static io.stillpoint.support.config.SettingTypes.flag;
import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.listOf;
import static io.stillpoint.support.config.SettingTypes.matching;
import static io.stillpoint.support.config.SettingTypes.secret;
import static io.stillpoint.support.config.SettingTypes.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that one declaration gives parsing, defaults, validation and the reference page. */
@Tag("OPS-5")
class SettingsSchemaTest {
  private final SettingsSchema schema = new SettingsSchema();
  private final Setting<String> user = schema.declare("user", text("a role")).describedAs("Who.");
  private final Setting<Integer> port =
      schema
          .declare("port", integer(1, 99))
          .defaultsTo(80)
          .overriddenBy("test.port")
          .needsRestart()
          .describedAs("Where.");
  private final Setting<String> host =
      schema
          .declare("host", matching("\\w+", "a name"))
          .optional("Any")
          .concealed()
          .describedAs("A|B.");
  private final Setting<List<SecretReference>> keys =
      schema.declare("keys", listOf(secret())).defaultsTo("").describedAs("Keys.");
  private final Setting<Boolean> traced =
      schema
          .declareFamily("trace.<name>.on", "[a-z]+", flag())
          .defaultsTo("false")
          .describedAs("Traces.");

  private String problem(Map<String, ?> configuration) {
    return assertThrows(IllegalArgumentException.class, schema.read(configuration)::requireValid)
        .getMessage();
  }

  @Test
  void parsesValuesAndAppliesDefaults() {
    SettingValues values =
        schema
            .read(Map.of("user", " me ", "keys", "env:A, ,file:b", "trace.x.on", true))
            .requireValid();
    assertEquals("me", values.get(user));
    assertEquals(80, values.get(port));
    assertEquals(Optional.empty(), values.find(host));
    assertEquals("[env:A, file:b]", values.get(keys).toString());
    assertEquals(Map.of("x", true), values.byName(traced));
    assertEquals(false, values.get(traced.named("y")));
  }

  @Test
  void prefersFrameworkProperty() {
    assertEquals(7, schema.read(Map.of("port", "x"), Map.of("test.port", "7")::get).get(port));
  }

  @Test
  void listsEveryMistakeWithItsRemedy() {
    assertEquals(
        "user is missing: use a role. port=100: use a whole number from 1 to 99."
            + " trace.x.on=yes: use true or false",
        problem(Map.of("port", "100", "trace.x.on", "yes")));
  }

  @Test
  void neverQuotesSecrets() {
    assertEquals(
        "host is malformed: use a name. keys must be a reference, not the secret itself:"
            + " use file:PATH or env:NAME, or several separated by commas",
        problem(Map.of("user", "me", "host", "me:hunter2@db", "keys", "env:A,hunter2")));
  }

  @Test
  void treatsEmptyValuesAsTheSchemaSays() {
    assertEquals(80, schema.read(Map.of("port", "")).get(port));

    SettingsSchema strict = new SettingsSchema(SettingsSchema.EmptyValue.PARSED);
    Setting<Integer> size =
        strict.declare("size", integer(1, 9)).defaultsTo(1).describedAs("Size.");
    schema.include(strict);
    assertEquals(
        "size='': use a whole number from 1 to 9", problem(Map.of("user", "me", size.key(), "")));
  }

  @Test
  void reportsUnknownKeysExceptThoseOfTheFramework() {
    Map<String, ?> framework = Map.of("service.pid", "x", "component.id", 2, "felix.f", "y");
    assertEquals(Optional.empty(), schema.read(framework).unknownKeys());
    assertEquals(
        Optional.of(
            "a key without a value, prot, trace.1.on, trace.on are not known."
                + " The keys are host, keys, port, trace.<name>.on, user."),
        schema
            .read(Map.of("prot", 1, "trace.1.on", 1, "trace.on", 1, "hunter2", "="))
            .unknownKeys());
  }

  @Test
  void refusesSecondDeclarationOfKey() {
    assertThrows(
        IllegalStateException.class, () -> schema.declare("port", flag()).describedAs("Again."));
  }

  @Test
  void detectsStalePage(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("page.md"),
            """
            # Title

            <!-- Generated from the declarations. To update it, run:
            mvn test -Dstillpoint.settings.update=true -->

            | Key | Default | Values | Meaning |
            | --- | --- | --- | --- |
            | `user` | Required | a role | Who. |
            | `port` | `80` | a whole number from 1 to 99 | Where. **A change needs a restart.** |
            | `host` | Any | a name | A\\|B. |
            | `keys` | None | file:PATH or env:NAME, or several separated by commas | Keys. |
            | `trace.<name>.on` | `false` | true or false | Traces. |
            """);
    new SettingsPage("Title", "mvn test").table(schema).verify(file);

    schema.declare("added", flag()).describedAs("New.");
    SettingsPage page = new SettingsPage("Title", "mvn test").table(schema);
    String message =
        assertThrows(IllegalStateException.class, () -> page.verify(file)).getMessage();
    assertTrue(message.endsWith("run: mvn test -Dstillpoint.settings.update=true"), message);
  }
}
