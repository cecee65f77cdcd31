package io.stillpoint.server.config;

import io.stillpoint.support.config.InstanceKeys;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The contents of a file in {@code etc/}. This is the only reader of such files. They are Java
 * properties with variables, named as for Felix File Install. Immutable.
 *
 * @param name the file name: {@code PID.cfg}, or {@code FACTORY_PID-LABEL.cfg}
 * @param values the settings, without surrounding whitespace. They may contain secrets.
 */
public record ConfigurationFile(String name, Map<String, String> values) {

  /** Matches an innermost {@code ${name}}, {@code ${name:-default}} or {@code ${name:+other}}. */
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^{}]*?)(?::([-+])([^{}]*))?}");

  /** Some editors begin a file with this, which would become part of the first key. */
  static final String BYTE_ORDER_MARK = "\uFEFF";

  /** What a decoder substitutes for bytes that are not UTF-8. */
  private static final String REPLACEMENT_CHARACTER = "\uFFFD";

  private static final int MAX_SUBSTITUTIONS = 100;

  public ConfigurationFile {
    values = Map.copyOf(values);
  }

  /**
   * Returns the configuration files of a folder, sorted. Hidden files are left out. Those in File
   * Install's typed format are included, so that {@link #read} refuses them instead of nobody
   * noticing.
   */
  public static List<Path> list(Path etc) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(etc, "[!.]*.{cfg,config}")) {
      found.forEach(files::add);
    }
    Collections.sort(files);
    return files;
  }

  /**
   * Reads a file in UTF-8, and substitutes its variables.
   *
   * @param properties returns a framework property, or null if it is unset
   * @throws IOException if the file is missing, unreadable or malformed, or needs an environment
   *     variable that is not set
   */
  public static ConfigurationFile read(Path file, UnaryOperator<String> properties)
      throws IOException {
    if (file.toString().endsWith(".config")) {
      throw new IOException(
          "Rename it to end in .cfg, and write its lines as KEY=VALUE without quotes.");
    }
    Properties raw = new Properties();
    try {
      // Decodes leniently, because the encoding of a comment does not matter.
      String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
      raw.load(new StringReader(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text));
      Map<String, String> values = new HashMap<>();
      raw.forEach((key, value) -> values.put(key.toString(), value.toString().strip()));

      Map<String, String> unsubstituted = Map.copyOf(values);
      UnaryOperator<String> lookup =
          name ->
              name.startsWith("env:")
                  ? System.getenv(name.substring("env:".length()))
                  : unsubstituted.getOrDefault(name, properties.apply(name));
      values.replaceAll((key, value) -> substitute(key, value, lookup));
      values.forEach(ConfigurationFile::requireDecoded);
      return new ConfigurationFile(file.getFileName().toString(), values);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Refuses text in another encoding, which would silently name another folder or database. */
  private static void requireDecoded(String key, String value) {
    if (key.contains(REPLACEMENT_CHARACTER)) {
      // Not shown, because a secret on a line of its own reads as a key.
      throw new IllegalArgumentException("A key is not valid UTF-8. Save the file as UTF-8.");
    }
    if (value.contains(REPLACEMENT_CHARACTER)) {
      throw new IllegalArgumentException(
          "The value of " + key + " is not valid UTF-8. Use UTF-8 for the file and its variables.");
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
      String defined = name.isEmpty() ? "" : lookup.apply(name);
      if (defined == null && name.startsWith("env:") && variable.group(2) == null) {
        // An empty value would select the default, such as no TLS or another backup store.
        throw new IllegalArgumentException(
            "%s uses ${%s}, which is not set. If it is optional, write ${%<s:-}."
                .formatted(key, name));
      }
      String found = Objects.toString(defined, "");
      boolean useOperand = (found.isEmpty() ? "-" : "+").equals(variable.group(2));
      text =
          variable.replaceFirst(Matcher.quoteReplacement(useOperand ? variable.group(3) : found));
    }
    throw new IllegalArgumentException("The value of " + key + " refers to itself.");
  }

  /**
   * Returns the PID, which is a factory PID if the file has a label. Both may contain hyphens, so
   * {@code acme-db-main.cfg} belongs to {@code acme-db} if a backend has that PID. Otherwise the
   * first hyphen begins the label.
   */
  public String pid(Set<String> backendPids) {
    String stem = stem();
    return backendPids.stream()
        .filter(pid -> belongsTo(stem, pid))
        .min(Comparator.comparingInt(String::length))
        .orElse(stem.indexOf('-') > 0 ? stem.substring(0, stem.indexOf('-')) : stem);
  }

  /** Returns whether a file name without its extension is a PID, with or without a label. */
  public static boolean belongsTo(String stem, String pid) {
    return stem.equals(pid) || stem.startsWith(pid + "-");
  }

  /** Returns whether the file is one of several for its PID, as that of an instance is. */
  public boolean hasLabel(Set<String> backendPids) {
    return !pid(backendPids).equals(stem());
  }

  /** Returns whether a file may be an instance's, whichever backends are installed. */
  public static boolean mayHaveLabel(Path file) {
    return file.getFileName().toString().indexOf('-') > 0;
  }

  private String stem() {
    return name.substring(0, name.lastIndexOf('.'));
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
