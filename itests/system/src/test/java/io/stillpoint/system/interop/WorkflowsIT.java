package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the GitHub Actions workflows without running them. */
class WorkflowsIT {
  private static final Path ROOT = Path.of(System.getProperty("stillpoint.root"));

  @Test
  @Tag("interop")
  void passActionlint() throws Exception {
    Path home = Path.of(System.getProperty("user.home"), ".cache/stillpoint/actionlint");
    Programs.install(home, "actionlint", "actionlint", "shellcheck");

    var lint =
        new ProcessBuilder(home + "/bin/actionlint", "-shellcheck=" + home + "/bin/shellcheck");
    Programs.run(lint.directory(ROOT.toFile()));
  }

  @Test
  void soakHasJobForEachPart() throws Exception {
    String workflow = Files.readString(ROOT.resolve(".github/workflows/soak.yml"));
    String parts = Files.readString(ROOT.resolve("pom.xml")).split("</?soak\\.part>")[1];

    for (String part : parts.split(" \\| ")) {
      assertTrue(workflow.contains("- " + part + "\n"), "soak.yml lacks the part " + part);
    }
  }
}
