package io.stillpoint.support.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Reads and writes {@code data/state.json}, a server's local state. Anyone may read it at any time.
 * Only the engine writes it, from one thread at a time.
 *
 * <p>Each line is a JSON object with a section's name, its value and a checksum. The lines up to
 * {@code {"synced":true}} were written together and must all be intact. Later lines were appended
 * without a sync and override earlier ones. A power failure may tear those, so a reader skips any
 * that is damaged.
 */
public final class StateFile {
  private static final String SYNCED = "{\"synced\":true}";
  private static final Pattern LINE =
      Pattern.compile(
          "\\{\"section\":\"([^\"]+)\",\"value\":(.*),\"crc32\":\"(\\w{8})\"}", Pattern.DOTALL);

  private final Path path;

  public StateFile(Path dataFolder) {
    path = dataFolder.resolve("data").resolve("state.json");
  }

  public Path path() {
    return path;
  }

  /**
   * Returns each section's JSON by its name. A missing file has no sections.
   *
   * @throws IOException if the file is unreadable or damaged
   */
  public Map<String, String> read() throws IOException {
    String text;
    try {
      text = new String(Files.readAllBytes(path), UTF_8);
    } catch (NoSuchFileException e) {
      return Map.of();
    }
    int end = ("\n" + text).indexOf("\n" + SYNCED + "\n");
    if (end < 0) {
      throw new StreamCorruptedException("it is incomplete");
    }
    Map<String, String> sections = new TreeMap<>();
    for (String line : text.substring(0, end).lines().toList()) {
      Map.Entry<String, String> section =
          parse(line).orElseThrow(() -> new StreamCorruptedException("a checksum does not match"));
      sections.put(section.getKey(), section.getValue());
    }
    for (String line : text.substring(end).lines().toList()) {
      parse(line).ifPresent(section -> sections.put(section.getKey(), section.getValue()));
    }
    return sections;
  }

  /**
   * Replaces the file atomically and durably. Only its owner can read it.
   *
   * @param sections one line of JSON for each name. A name needs no escape in JSON
   */
  public void replace(Map<String, String> sections) throws IOException {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(sections).forEach((name, json) -> text.append(line(name, json)));
    DurableFiles.replace(path, (text + SYNCED + "\n").getBytes(UTF_8), Platform.privateFile());
  }

  /** Overrides a section of an existing file. This survives a kill, but not a power failure. */
  public void append(String name, String json) throws IOException {
    Files.writeString(path, line(name, json), StandardOpenOption.APPEND);
  }

  private static String line(String name, String json) {
    return "{\"section\":\"%s\",\"value\":%s,\"crc32\":\"%s\"}\n"
        .formatted(name, json, checksum(name, json));
  }

  private static Optional<Map.Entry<String, String>> parse(String line) {
    Matcher parts = LINE.matcher(line);
    return parts.matches() && parts.group(3).equals(checksum(parts.group(1), parts.group(2)))
        ? Optional.of(Map.entry(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  private static String checksum(String name, String json) {
    CRC32 crc = new CRC32();
    crc.update((name + json).getBytes(UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
