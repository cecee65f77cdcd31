package io.stillpoint.plugins.jar;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("RT-2")
class BackendNamesTest {
  private static final BackendNames INSTALLED = new BackendNames("com.acme", "acme", "acme-db");

  static List<String> malformedNames() {
    return List.of(
        "", "-a", ".a", "a..b", "a/b", "a b", "a*", "a)", "a~b", "mvn:a", "a.jar", "a".repeat(129));
  }

  @ParameterizedTest
  @MethodSource("malformedNames")
  void refusesNamesThatCommandsOrFilesCannotUse(String name) {
    assertUnusable(new BackendNames(name, "a", "a"));
    assertUnusable(new BackendNames("a", name, "a"));
    assertUnusable(new BackendNames("a", "a", name));
  }

  @Test
  void refusesThePidsOfTheServer() {
    assertUnusable(new BackendNames("a", "a", "io.stillpoint.admin"));
  }

  private static void assertUnusable(BackendNames names) {
    assertThrows(RejectedJarException.class, () -> names.requireUsable("a.jar"));
  }

  @ParameterizedTest
  @CsvSource({"a,acme,a", "acme,a,a", "a,com.acme,a", "a,a,acme-db", "a,a,acme", "a,a,acme-db-2"})
  void refusesNamesThatAlsoMeanAnotherBundle(String symbolicName, String backend, String pid) {
    BackendNames names = new BackendNames(symbolicName, backend, pid);
    assertThrows(RejectedJarException.class, () -> names.requireDistinctFrom(INSTALLED));
  }

  @Test
  void acceptsSimilarNamesAndNewVersions() throws RejectedJarException {
    new BackendNames("com.acme-2", "acme-2", "acme-db2").requireDistinctFrom(INSTALLED);
    INSTALLED.requireDistinctFrom(INSTALLED);
  }
}
