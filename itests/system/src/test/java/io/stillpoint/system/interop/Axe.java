package io.stillpoint.system.interop;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs axe-core, Deque's accessibility checker, in a browser. */
final class Axe {
  private static final String PACKAGE = "axe-core@4.14.1";

  private static final String CHECK =
      """
      const scope = document.querySelector('dialog') ?? document;
      return axe.run(scope, { resultTypes: ['violations'], preload: false }).then(({ violations }) =>
        violations.map(({ id, impact, nodes }) => `${impact} ${id} at ${nodes[0].target}: ${nodes[0].failureSummary}`));
      """;

  private final Browser browser;

  /** Installs axe-core in a folder, and adds it to the browser's current document. */
  Axe(Browser browser, Path folder) throws Exception {
    this.browser = browser;
    Programs.run(
        new ProcessBuilder(
            "npm",
            "install",
            "--prefix=" + folder,
            "--ignore-scripts",
            "--prefer-offline",
            "--no-audit",
            PACKAGE));
    browser.run(Files.readString(folder.resolve("node_modules/axe-core/axe.min.js")));
  }

  /** Describes each rule, of any impact, that the open dialog or else the page violates. */
  List<String> violations() {
    return browser.texts(CHECK);
  }
}
