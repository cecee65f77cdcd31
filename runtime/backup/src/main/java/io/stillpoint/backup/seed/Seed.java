package io.stillpoint.backup.seed;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.request.BackupAdmin;
import io.stillpoint.backup.request.TableSchema;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonReader;
import io.stillpoint.protocol.model.CreateTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The validated tables of a seed. */
record Seed(List<SeedTable> tables, List<String> notes) {
  static Seed read(List<Path> paths, Function<CreateTable, TableDefinition> define) {
    return new Seed(paths.stream().flatMap(path -> readAll(path).stream()).toList(), List.of());
  }

  private static final String DEFINITION = ".table.json";
  private static final Pattern ITEMS =
      Pattern.compile("(?i)([^.].*)\\.(json|jsonl|ndjson|csv|ion)(\\.gz|\\.zst)?");

  /**
   * Reads the definitions in a folder, in the order of their names.
   *
   * @throws AdminException if one is invalid, or a file of items would be left out
   */
  static List<SeedTable> readAll(Path folder) {
    SortedSet<String> tables = new TreeSet<>();
    Map<String, Path> items = new TreeMap<>();
    List<String> others = new ArrayList<>();
    for (String file : list(folder)) {
      Matcher data = ITEMS.matcher(file);
      if (file.endsWith(DEFINITION) && !file.startsWith(".")) {
        tables.add(file.substring(0, file.length() - DEFINITION.length()));
      } else if (!data.matches()) {
        others.add(file);
      } else if (items.put(data.group(1), folder.resolve(file)) != null) {
        throw new AdminException(
            folder + " has several files with the items of '" + data.group(1) + "'. Keep one.");
      }
    }
    items.forEach(
        (table, file) -> {
          if (!tables.contains(table)) {
            throw new AdminException(
                file
                    + " has no table. Add "
                    + table
                    + DEFINITION
                    + " with its CreateTable request.");
          }
        });
    for (String table : tables) {
      if (!items.containsKey(table)
          && others.stream().anyMatch(file -> file.matches(Pattern.quote(table) + "\\.\\w+"))) {
        throw new AdminException(
            "The items of '"
                + table
                + "' must be in a file that ends in .json, .jsonl, .csv or .ion.");
      }
    }
    if (tables.isEmpty()) {
      throw new AdminException(
          folder + " has no file NAME" + DEFINITION + " with a CreateTable request.");
    }
    return tables.stream()
        .map(name -> read(folder, name, Optional.ofNullable(items.get(name))))
        .toList();
  }

  private static List<String> list(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).toList();
    } catch (IOException e) {
      throw new AdminException(folder + " is not a folder that the server can read.");
    }
  }

  private static SeedTable read(Path folder, String name, Optional<Path> items) {
    String file = name + DEFINITION;
    try {
      String text = Files.readString(folder.resolve(file)).replaceFirst("^\uFEFF", "");
      JsonReader.findSyntaxError(text)
          .ifPresent(
              line -> {
                throw new AdminException(file + ", line " + line + ": not valid JSON.");
              });
      Json.Obj schema = TableSchema.ofDefinition(JsonFields.parse(Bytes.utf8(text)).object());
      if (schema.get("TableName") instanceof Json.Str given && !given.value().equals(name)) {
        throw new AdminException(
            file + " defines the table '" + given.value() + "'. Name the files after their table.");
      }
      return new SeedTable(
          BackupAdmin.target(name).toCreateTable(schema),
          List.of(),
          items.stream().toList(),
          items.stream().count());
    } catch (IOException e) {
      throw new AdminException(file + " is not a readable file of UTF-8 text.");
    } catch (IllegalArgumentException | ServiceException e) {
      throw new AdminException(file + ": " + e.getMessage());
    }
  }
}
