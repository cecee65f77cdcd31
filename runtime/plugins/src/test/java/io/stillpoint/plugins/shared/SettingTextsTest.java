package io.stillpoint.plugins.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.api.backend.SettingDescription.Role;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-5")
class SettingTextsTest {
  private static final Map<String, String> FILE =
      Map.of(
          "password",
          "hunter2",
          "uri",
          "db://app:hunter2@host",
          "token",
          "env:TOKEN",
          "hunter2",
          "");

  private static SettingDescription key(String name, Role role) {
    return new SettingDescription(name, false, "", "", "", role);
  }

  @Test
  void showsReferencesButNoSecrets() {
    assertEquals(
        Map.of("password", "(hidden)", "uri", "(hidden)", "token", "env:TOKEN"),
        SettingTexts.shown(
            FILE,
            List.of(
                key("password", Role.SECRET),
                key("uri", Role.ADDRESS),
                key("token", Role.SECRET))));
  }

  @Test
  void showsNoValuesOfABackendThatDeclaresNoKeys() {
    assertEquals(
        Map.of("password", "(hidden)", "uri", "(hidden)", "token", "(hidden)"),
        SettingTexts.shown(FILE, List.of()));
  }
}
