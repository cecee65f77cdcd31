package io.stillpoint.transfer.seed;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.transfer.definition.Definition;
import io.stillpoint.transfer.definition.DefinitionException;
import io.stillpoint.transfer.definition.Parameters;
import io.stillpoint.transfer.files.LocalFiles;
import io.stillpoint.transfer.files.SourceCursor;
import io.stillpoint.transfer.store.BackupException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The validated tables of a seed (DEV-7).
 *
 * @param notes a sentence about each file or property that is skipped
 */
record Seed(List<SeedTable> tables, List<String> notes) {
  /**
   * Reads and validates all definitions and items. It touches no table, and holds one item at a
   * time.
   *
   * @param paths absolute paths of files and folders; none for an empty seed
   * @param define applies the server's own rules to a request, without creating the table
   * @throws AdminException with the place and cause of the first fault
   */
  static Seed read(
      List<Path> paths, Parameters parameters, Function<CreateTable, TableDefinition> define) {
    List<String> notes = new ArrayList<>();
    SeedFiles files = new SeedFiles(parameters, notes::add);
    try {
      paths.forEach(files::add);
    } catch (DefinitionException e) {
      throw new AdminException(Throwables.message(e));
    }
    if (!parameters.undeclared().isEmpty()) {
      throw refusal(
          "No template of the seed has the parameter '%s'. Check its spelling."
              .formatted(String.join("' or '", parameters.undeclared())),
          notes);
    }
    Map<String, Definition> definitions = byName(files.definitions());
    Map<String, List<SeedFiles.Items>> items =
        files.items().stream()
            .collect(Collectors.groupingBy(file -> tableOf(file, definitions, notes)));
    if (definitions.isEmpty() && !paths.isEmpty()) {
      throw refusal(
          "The seed defines no table. Add a template, or NAME.table.json with a CreateTable request.",
          notes);
    }
    return new Seed(
        definitions.values().stream()
            .map(table -> validate(table, items.getOrDefault(table.name(), List.of()), define))
            .toList(),
        notes.stream().distinct().toList());
  }

  private static Map<String, Definition> byName(List<Definition> definitions) {
    Map<String, Definition> tables = new TreeMap<>();
    for (Definition table : definitions) {
      Definition other = tables.put(table.name(), table);
      if (other != null) {
        throw new AdminException(
            "%s: table '%s' is already defined in %s. Keep one in the seed."
                .formatted(table.place(), table.name(), other.place()));
      }
    }
    return tables;
  }

  private static String tableOf(
      SeedFiles.Items items, Map<String, Definition> tables, List<String> notes) {
    for (String name : items.names()) {
      if (tables.containsKey(name)) {
        return name;
      }
      List<Definition> byId =
          tables.values().stream().filter(table -> table.id().equals(name)).toList();
      if (byId.size() == 1 && items.kind() != SeedFiles.Kind.BATCH) {
        return byId.get(0).name();
      }
    }
    String given = items.names().get(0);
    for (String table : tables.keySet()) {
      if (table.equalsIgnoreCase(given)) {
        throw refusal(
            "%s: the seed defines no table '%s'. Names are case-sensitive: rename '%s' to '%s'."
                .formatted(items.origin(), given, given, table),
            notes);
      }
    }
    throw refusal(
        "%s: the seed defines no table '%s' for these items. Add its definition%s."
            .formatted(
                items.origin(),
                String.join("' or '", items.names()),
                tables.isEmpty()
                    ? ""
                    : ", or use one of the names " + String.join(", ", tables.keySet())),
        notes);
  }

  /** Adds the notes, because one of them may say why a table is missing. */
  private static AdminException refusal(String message, List<String> notes) {
    return new AdminException((message + "\n" + String.join("\n", notes)).strip());
  }

  private static SeedTable validate(
      Definition table,
      List<SeedFiles.Items> items,
      Function<CreateTable, TableDefinition> define) {
    List<String> exports =
        items.stream()
            .filter(each -> each.kind() == SeedFiles.Kind.EXPORT)
            .map(SeedFiles.Items::origin)
            .toList();
    if (exports.size() > 1) {
      throw new AdminException(
          "Table '"
              + table.name()
              + "' has several exports. Keep one of "
              + String.join(", ", exports)
              + ".");
    }
    try {
      TableDefinition defined = define.apply(table.request());
      List<Path> paths = items.stream().map(SeedFiles.Items::path).toList();
      return new SeedTable(
          table.request(),
          table.changes(),
          table.streamPolicy(),
          paths,
          paths.stream().mapToLong(path -> countValid(path, defined)).sum());
    } catch (ServiceException e) {
      throw new AdminException(table.place() + ": table '" + table.name() + "': " + e.getMessage());
    }
  }

  private static long countValid(Path path, TableDefinition table) {
    try (SourceCursor items =
        new SourceCursor(
            LocalFiles.open(List.of(path), LocalFiles.BY_NAME, table),
            SourceCursor.Checkpoint.START)) {
      long count = 0;
      while (items.next() != null) {
        count++;
      }
      return count;
    } catch (BackupException e) {
      throw new AdminException(
          "Cannot read the items of '"
              + table.name()
              + "' in "
              + path.getParent()
              + ": "
              + e.getMessage());
    }
  }
}
