package io.stillpoint.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("OPS-5")
class ConfigurationFileTest {
  @TempDir Path etc;

  private ConfigurationFile read(String name, String text) throws IOException {
    return ConfigurationFile.read(
        Files.writeString(etc.resolve(name), text), Map.of("data", "/srv")::get);
  }

  @Test
  void substitutesVariablesAndSplitsTheName() throws IOException {
    ConfigurationFile file =
        read("a.b-c-d.e.cfg", "instance=${env:NOT_SET:-one} \npath=${data}/${instance}.db");
    assertEquals(Map.of("instance", "one", "path", "/srv/one.db"), file.values());
    assertEquals("a.b", file.pid(Set.of()));
    assertTrue(file.hasLabel(Set.of()));
  }

  @Test
  void refusesAnUnsetEnvironmentVariableUnlessItIsOptional() throws IOException {
    assertEquals(
        "store uses ${env:NOT_SET}, which is not set. If it is optional, write ${env:NOT_SET:-}.",
        assertThrows(IOException.class, () -> read("a.cfg", "store=${env:NOT_SET}")).getMessage());
    assertEquals(Map.of("store", ""), read("a.cfg", "store=${env:NOT_SET:-}").values());
  }

  @Test
  void refusesTheTypedFormat() {
    String message =
        assertThrows(IOException.class, () -> read("a.config", "port=I\"80\"")).getMessage();
    assertTrue(message.contains("end in .cfg"), message);
  }

  @Test
  void readsUtf8WithOrWithoutByteOrderMark() throws IOException {
    assertEquals(Map.of("store", "/mnt/données"), read("a.cfg", "store=/mnt/données").values());
    assertEquals(Map.of("store", "/mnt/数据"), read("a.cfg", "\uFEFFstore=/mnt/数据").values());
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16"})
  void refusesSettingInAnotherEncoding(Charset charset) throws IOException {
    Path file = Files.writeString(etc.resolve("a.cfg"), "store=/mnt/données", charset);
    String message =
        assertThrows(IOException.class, () -> ConfigurationFile.read(file, name -> null))
            .getMessage();
    assertTrue(message.contains("is not valid UTF-8"), message);
  }
}
