package io.stillpoint.support.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The contents of a file in {@code etc/}, read as Felix File Install reads it. Immutable.
 *
 * @param name the file name: {@code PID.cfg}, or {@code FACTORY_PID-LABEL.cfg}
 * @param values the settings, without surrounding whitespace. They may contain secrets.
 */
public record ConfigurationFile(String name, Map<String, String> values) {
  /** Matches an innermost {@code ${name}}, {@code ${name:-default}} or {@code ${name:+other}}. */
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^{}]*?)(?::([-+])([^{}]*))?}");

  /** Matches a value of File Install's typed format, such as {@code "main"} or {@code I"10"}. */
  private static final Pattern TYPED = Pattern.compile("[A-Za-z]?\"(.*)\"");

  private static final int MAX_SUBSTITUTIONS = 100;

  public ConfigurationFile {
    values = Map.copyOf(values);
  }

  /** Returns the configuration files of a folder, sorted. Hidden files are left out. */
  public static List<Path> list(Path etc) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(etc, "[!.]*.{cfg,config}")) {
      found.forEach(files::add);
    }
    Collections.sort(files);
    return files;
  }

  /**
   * Reads a file in ISO 8859-1, and substitutes its variables.
   *
   * @param properties returns a framework property, or null if it is unset
   * @throws IOException if the file is missing, unreadable or malformed
   */
  public static ConfigurationFile read(Path file, UnaryOperator<String> properties)
      throws IOException {
    Properties raw = new Properties();
    try (InputStream bytes = Files.newInputStream(file)) {
      raw.load(bytes);
      Map<String, String> values = new HashMap<>();
      raw.forEach((key, value) -> values.put(key.toString(), value.toString().strip()));
      if (values.values().stream().allMatch(TYPED.asMatchPredicate())) {
        values.replaceAll(
            (key, value) -> TYPED.matcher(value).replaceFirst("$1").replaceAll("\\\\(.)", "$1"));
      }
      Map<String, String> unsubstituted = Map.copyOf(values);
      UnaryOperator<String> lookup =
          name ->
              name.startsWith("env:")
                  ? System.getenv(name.substring("env:".length()))
                  : unsubstituted.getOrDefault(name, properties.apply(name));
      values.replaceAll((key, value) -> substitute(key, value, lookup));
      return new ConfigurationFile(file.getFileName().toString(), values);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static String substitute(String key, String value, UnaryOperator<String> lookup) {
    String text = value;
    for (int i = 0; i < MAX_SUBSTITUTIONS; i++) {
      Matcher variable = VARIABLE.matcher(text);
      if (!variable.find()) {
        return text.strip();
      }
      String name = variable.group(1);
      String found = name.isEmpty() ? "" : Objects.toString(lookup.apply(name), "");
      boolean useOperand = (found.isEmpty() ? "-" : "+").equals(variable.group(2));
      text =
          variable.replaceFirst(Matcher.quoteReplacement(useOperand ? variable.group(3) : found));
    }
    throw new IllegalArgumentException("The value of " + key + " refers to itself.");
  }

  /** Returns the PID, which is a factory PID if the file has a label. */
  public String pid() {
    return name.substring(0, hasLabel() ? name.indexOf('-') : name.lastIndexOf('.'));
  }

  public boolean hasLabel() {
    return name.indexOf('-') > 0;
  }

  /** Returns the name of the instance that the file defines, or an empty string. */
  public String instance() {
    return values.getOrDefault(InstanceKeys.INSTANCE.key(), "");
  }

  /** Omits the values. */
  @Override
  public String toString() {
    return "etc/" + name;
  }
}
