package io.stillpoint.server.config;

import io.stillpoint.support.config.DurableFiles;
import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Changes keys of a file in {@code etc/}, and keeps its comments, other lines and mode. */
public final class ConfigurationFileEditor {
  /** Matches a comment, or a setting with the lines on which a backslash continues it. */
  private static final Pattern LOGICAL_LINE =
      Pattern.compile("[ \\t\\f]*[#!][^\\n]*\\n|(?:[^\\\\\\n]++|\\\\\\r?[\\s\\S])*+\\n?");

  private ConfigurationFileEditor() {}

  /** Sets and removes keys. Creates a missing file, which only its owner can read. */
  public static void edit(Path file, Map<String, String> set, Collection<String> unset)
      throws IOException {
    String text =
        Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    Map<String, String> unwritten = new TreeMap<>(set);
    StringBuilder edited = new StringBuilder();
    for (String line : logicalLines(text)) {
      String key = keyOf(line);
      String value = unwritten.remove(key);
      if (value != null) {
        edited.append(line(key, value));
      } else if (!set.containsKey(key) && !unset.contains(key)) {
        edited.append(line);
      }
    }
    unwritten.forEach((key, value) -> edited.append(line(key, value)));
    replace(file, edited.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> logicalLines(String text) {
    String terminated = text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
    return LOGICAL_LINE
        .matcher(terminated.replace(ConfigurationFile.BYTE_ORDER_MARK, ""))
        .results()
        .map(MatchResult::group)
        .toList();
  }

  /** Returns an empty string for a comment or a blank line. */
  private static String keyOf(String line) throws IOException {
    Properties parsed = new Properties();
    try {
      parsed.load(new StringReader(line));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    return parsed.stringPropertyNames().stream().findAny().orElse("");
  }

  private static String line(String key, String value) {
    return key + "=" + value.replace("\\", "\\\\") + "\n";
  }

  /** Replaces a file, or the one that it links to, atomically and durably. */
  public static void replace(Path file, byte[] content) throws IOException {
    boolean exists = Files.exists(file);
    Path target = exists ? file.toRealPath() : file.toAbsolutePath();
    if (exists && !Files.isWritable(target)) {
      throw new AccessDeniedException(target.toString());
    }
    FileAttribute<?>[] mode =
        exists ? new FileAttribute<?>[] {Platform.permissions(target)} : Platform.privateFile();
    DurableFiles.replace(target, content, mode);
    // The umask may have narrowed the mode.
    Platform.setPermissions(target, mode);
  }
}
