package io.stillpoint.plugins.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.plugins.Owner;
import io.stillpoint.server.config.BackupKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("OPS-24")
class ConfigurationModelTest {
  private static final String BACKUP = BackupKeys.PID;
  private static final Subject MAIN = Subject.instance("main");
  private static final Definition DECLARED_MAIN =
      Definition.ofInstance(Owner.DEPLOYMENT, "acme", "main", Map.of("host", "declared"));

  @TempDir Path etc;

  private void write(String file, String... lines) throws IOException {
    Files.write(etc.resolve(file), List.of(lines));
  }

  private ConfigurationModel model(Definition... declared) throws IOException {
    return new ConfigurationModel(
        LocalSources.read(etc, name -> null, Set.of()), List.of(declared));
  }

  private static Definition declared(String pid, Map<String, String> values) {
    return Definition.ofSettings(Owner.DEPLOYMENT, pid, values);
  }

  @Test
  void keepsAContestedInstanceButDoesNotStartIt() throws IOException {
    write("acme-a.cfg", "instance=main", "host=filed");
    ConfigurationModel model = model(DECLARED_MAIN);

    assertEquals(Optional.of(DECLARED_MAIN), model.resolve(MAIN, Optional.of(DECLARED_MAIN)));
    assertEquals(Optional.empty(), model.resolve(MAIN, Optional.empty()));
  }

  @Test
  void reportsOwnersThatAgreeButStartsTheirInstance() throws IOException {
    write("acme-a.cfg", "instance=main", "host=declared");
    ConfigurationModel model = model(DECLARED_MAIN);

    assertEquals(
        "The instance 'main' has more than one owner: etc/acme-a.cfg and the deployment.",
        model.conflicts().get(0).describe());
    assertTrue(model.resolve(MAIN, Optional.empty()).isPresent());
  }

  @Test
  void neverTakesTheHomeFromTheDeployment() throws IOException {
    write("stillpoint.cfg", "home=main");
    write("acme-a.cfg", "instance=main", "host=filed");

    assertEquals(
        Map.of("host", "filed"),
        model(DECLARED_MAIN).resolve(MAIN, Optional.of(DECLARED_MAIN)).orElseThrow().settings());
  }

  @Test
  void leavesOutOnlyTheContestedKeyAtAStart() throws IOException {
    write("stillpoint.cfg", "region=filed", "place.Orders=a");
    ConfigurationModel model =
        model(declared("stillpoint", Map.of("region", "declared", "place.orders", "b")));

    assertEquals(Map.of("place.Orders", "a", "place.orders", "b"), model.settings("stillpoint"));
  }

  @Test
  void neverCombinesTheStoreKeysOfTwoOwners() throws IOException {
    write(BACKUP + ".cfg", "store.secretKey=env:KEY", "rate=5");
    Definition running = declared(BACKUP, Map.of("store", "s3://declared"));
    ConfigurationModel model = model(running);

    assertEquals(
        Map.of("store", "s3://declared", "rate", "5"),
        model.resolve(running.subject(), Optional.of(running)).orElseThrow().values());
  }

  @Test
  void keepsAContestedStoreDisabledAfterTheStart() throws IOException {
    write(BACKUP + ".cfg", "store=filed");
    ConfigurationModel model = model(declared(BACKUP, Map.of("store", "declared")));
    Optional<Definition> atStart = model.resolve(Subject.settings(BACKUP), Optional.empty());

    assertTrue(atStart.orElseThrow().isDisabled());
    assertEquals(atStart, model.resolve(Subject.settings(BACKUP), atStart));
  }

  @Test
  void readsWhatOptionsDefine() throws IOException {
    List<Definition> options =
        List.of(
            Definition.ofInstance(
                Owner.option("--database"), "acme", "main", Map.of("host", "db")));

    assertEquals(
        options,
        LocalSources.read(etc, ServerOptions.toProperties(options)::get, Set.of()).definitions());
  }
}
