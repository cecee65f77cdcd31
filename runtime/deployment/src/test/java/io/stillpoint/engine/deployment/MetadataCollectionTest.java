package io.stillpoint.engine.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-22")
class MetadataCollectionTest {
  private static final String UPDATE = "stillpoint.settings.update";
  private static final String HEADER =
      "| Collection | Kind | Behavior | After a rollback |\n| --- | --- | --- | --- |\n";

  @Test
  void declaresEachCollectionOnce() throws Exception {
    List<String> names = declared().stream().map(each -> each.kind() + " " + each.name()).toList();
    assertEquals(names.stream().distinct().toList(), names);
  }

  @Test
  void documentsEachDeclaration() throws Exception {
    Path file = Path.of("../../docs/internals/collections.md");
    String page = Files.readString(file);
    String expected =
        page.substring(0, page.indexOf(HEADER))
            + HEADER
            + declared().stream().map(MetadataCollectionTest::row).collect(Collectors.joining());
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(file, expected);
    }
    assertEquals(expected, Files.readString(file), "Run this test with -D" + UPDATE + "=true");
  }

  private static String row(MetadataCollection collection) {
    return "| `%s` | %s | %s | %s |\n"
        .formatted(
            collection.name(),
            label(collection.kind()),
            label(collection.behavior()),
            collection.how());
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static List<MetadataCollection> declared() throws IllegalAccessException {
    List<MetadataCollection> all = new ArrayList<>(List.of(MetadataCollection.historyOf("QUEUE")));
    for (Field constant : MetadataCollection.class.getDeclaredFields()) {
      if (constant.getType() == MetadataCollection.class) {
        all.add((MetadataCollection) constant.get(null));
      }
    }
    all.sort(
        Comparator.comparing(MetadataCollection::behavior)
            .thenComparing(MetadataCollection::kind)
            .thenComparing(MetadataCollection::name));
    return all;
  }
}
