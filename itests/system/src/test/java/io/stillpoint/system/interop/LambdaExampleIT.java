package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * Follows examples/lambda: seeds the cities, edits one in Chromium, and sees the change reach a
 * handler in lambda-local.
 */
@Tag("interop")
@Tag("DEV-2")
@Tag("DEV-3")
class LambdaExampleIT {
  private static final Path EXAMPLES = Path.of(System.getProperty("stillpoint.root"), "examples");
  private static final String TALLINN =
      "{\"country\":\"EE\",\"place\":\"Tallinn#59.43696#24.75353\",\"name\":\"Reval\"}";

  @TempDir Path folder;

  @Test
  void handlerReceivesEditFromConsole() throws Exception {
    int port = ServerProcess.freePort();
    Process emulator = startEmulator(port);
    try (Browser browser = new Browser();
        ServerProcess server =
            ServerProcess.startWith(
                "--dev", "--seed", EXAMPLES.resolve("cities/seed").toString())) {
      server.command(
          "trigger:create",
          "Cities",
          "--url=http://127.0.0.1:" + port + "/",
          "--filter",
          "{\"eventName\": [\"INSERT\", \"MODIFY\"]}");
      browser.open(URI.create(server.awaitOutput("(http\\S+#sign-in=\\S+)")));
      browser.awaitText("Add item");
      // The only match is near the end of the table.
      browser.type(
          "[name=statement]",
          "SELECT * FROM Cities WHERE name = 'Montevideo'" + Keys.chord(Keys.CONTROL, Keys.ENTER));
      browser.awaitText("-34.90328 .*Items 1 to 1 ");

      browser.type("[name=key0]", "EE" + Keys.TAB + "beg" + Keys.TAB + "Tallinn" + Keys.ENTER);
      browser.awaitText("59.43696 .*Items 1 to 1 ");
      browser.screenshots("items-query");
      browser.press("Edit item 1");
      browser.awaitElement(".editor:focus-within");
      browser.screenshots("item-edit");
      browser.replaceText(TALLINN);
      browser.press("Save");
      browser.awaitText("Reval .*Items 1 to 1 ");
      Workloads.await(
          "the handler",
          () -> Files.readString(folder.resolve("output")).matches("(?s).*MODIFY [^\n]*Reval.*"));

      createTableAndItem(browser);
      assertEquals(List.of(), browser.errors());
      server.command("server:stop");
    } finally {
      emulator.destroy();
    }
  }

  private static void createTableAndItem(Browser browser) throws Exception {
    browser.press("Create table");
    browser.type("[name=name]", "Notes");
    browser.screenshots("table-create");
    browser.type("[name=HASH]", "id" + Keys.ENTER);
    browser.awaitText("Add item.*No item matches");
    browser.press("Add item");
    browser.awaitElement(".editor:focus-within");
    browser.keys("first");
    browser.press("Add");
    browser.awaitText("first .*Items 1 to 1 ");
    browser.click("Select item 1");
    browser.press("Delete 1 item");
    browser.awaitElement("dialog pre");
    browser.run("document.querySelector('dialog .danger').click()");
    browser.awaitText("No item matches");
    browser.awaitFocus("Add item");
  }

  private Process startEmulator(int port) throws Exception {
    for (String file : List.of("package.json", "handler.js", "serve.js")) {
      Files.copy(EXAMPLES.resolve("lambda").resolve(file), folder.resolve(file));
    }
    ProcessBuilder builder =
        new ProcessBuilder()
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    assertEquals(
        0, builder.command("npm", "install", "--no-audit", "--ignore-scripts").start().waitFor());
    builder.environment().put("PORT", Integer.toString(port));
    return builder.command("node", "serve.js").start();
  }
}
