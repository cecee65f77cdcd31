package io.stillpoint.plugins;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.api.backend.SettingDescription.Role;
import io.stillpoint.api.backend.SettingsProvider;
import io.stillpoint.support.config.Setting;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the settings of a backend that was written for contract 1.1, which had no {@link
 * SettingsProvider}. Its capability names a class whose static field {@code SCHEMA} is of the
 * bundle's private copy of {@code SettingsSchema}, so only reflection can call it.
 */
final class Contract11Settings {
  private Contract11Settings() {}

  static List<SettingDescription> read(Class<?> declaring) throws ReflectiveOperationException {
    Field field = declaring.getDeclaredField("SCHEMA");
    field.setAccessible(true);
    List<?> described = (List<?>) field.getType().getMethod("describe").invoke(field.get(null));
    return described.stream().map(Contract11Settings::convert).toList();
  }

  private static SettingDescription convert(Object described) {
    // Such a backend may have been rebuilt, unchanged, with a newer support library.
    if (described instanceof SettingDescription current) {
      return current;
    }
    Map<?, ?> old = (Map<?, ?>) described;
    return new SettingDescription(
        String.valueOf(old.get("key")),
        "true".equals(old.get("required")),
        Setting.withoutMarkdown(String.valueOf(old.get("default"))),
        String.valueOf(old.get("allowed")),
        Setting.withoutMarkdown(String.valueOf(old.get("description"))),
        Stream.of(Role.values())
            .filter(role -> role.name().equals(old.get("role")))
            .findAny()
            .orElse(Role.RESOURCE));
  }
}
