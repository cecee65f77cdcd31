package io.stillpoint.plugins.shared;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.SharedConfiguration.Edit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Decides which keys and values a command may save, and which a listing may show. */
final class SettingTexts {
  /** Excludes the keys with which Config Admin and Declarative Services are steered. */
  private static final Pattern KEY =
      Pattern.compile(
          "(?i)(?!instance$|service\\.|component\\.|osgi\\.|felix\\.|stillpoint\\.)\\w[\\w.*-]{0,299}");

  private static final Pattern VALUE = Pattern.compile("\\P{Cntrl}{0,2000}");
  private static final Pattern SECRET_KEY =
      Pattern.compile("(?i).*(password|secret|secretKey|encryptionKey|token)");
  private static final Pattern EMBEDDED_SECRET = Pattern.compile("(?i)://[^/]*@|password=");

  private static final String HIDDEN = "(hidden)";

  private SettingTexts() {}

  /** Returns the values after an edit, or throws {@link AdminException}. */
  static Map<String, String> edited(
      Map<String, String> before, Edit edit, List<SettingDescription> declared) {
    Map<String, String> after = new HashMap<>(before);
    for (String key : edit.unset()) {
      if (after.remove(key) == null) {
        throw new AdminException(key + " is not set. Nothing was changed.");
      }
    }
    edit.set()
        .forEach((key, value) -> {
          requireStorable(key, value.strip(), declared);
          after.put(key, value.strip());
        });
    return after;
  }

  /** The errors omit the value, which may be a secret. */
  private static void requireStorable(String key, String value, List<SettingDescription> declared) {
    if (!KEY.matcher(key).matches() || !VALUE.matcher(value).matches()) {
      throw new AdminException(
          "A setting has a reserved or malformed key, or a value that is not one short line.");
    }
    Optional<SettingDescription> description =
        declared.stream().filter(each -> each.covers(key)).findAny();
    if (description.isEmpty() && !declared.isEmpty()) {
      throw new AdminException(
          key
              + " cannot be set here. The keys are "
              + declared.stream()
                  .map(SettingDescription::key)
                  .sorted()
                  .collect(Collectors.joining(", "))
              + ".");
    }
    if (revealsSecret(key, value, description)) {
      throw new AdminException(
          key + " must not contain a secret. Refer to secrets as file:PATH or env:NAME.");
    } else if (value.contains("${")) {
      throw new AdminException(key + " contains a variable, which only a file in etc/ can have.");
    }
  }

  /** Returns values without the secrets that a file may hold, on purpose or by mistake. */
  static SortedMap<String, String> shown(
      Map<String, String> values, List<SettingDescription> declared) {
    SortedMap<String, String> shown = new TreeMap<>();
    values.forEach((key, value) -> {
      Optional<SettingDescription> description =
          declared.stream().filter(each -> each.covers(key)).findAny();
      if (description.isPresent()) {
        shown.put(key, revealsSecret(key, value, description) ? HIDDEN : value);
      } else if (declared.isEmpty() && !value.matches("=*")) {
        // Any value of such a backend may be a secret, and so may a key without a value.
        shown.put(key, HIDDEN);
      }
    });
    return shown;
  }

  private static boolean revealsSecret(
      String key, String value, Optional<SettingDescription> description) {
    boolean secret =
        description
            .map(each -> each.role() == SettingDescription.Role.SECRET)
            .orElseGet(() -> SECRET_KEY.matcher(key).matches());
    return (secret && !RemotePolicy.isReference(value)) || EMBEDDED_SECRET.matcher(value).find();
  }
}
