package io.stillpoint.support.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Generates a reference page in Markdown from the declarations of settings. A test builds the page
 * and calls {@link #verify}, so that the copy in the source tree cannot become stale. It shows only
 * declarations, never configured values. Not thread-safe.
 */
public final class SettingsPage {
  /** The system property that makes {@link #verify} write the page, if it is {@code true}. */
  public static final String UPDATE_PROPERTY = "stillpoint.settings.update";

  private final StringBuilder markdown = new StringBuilder();
  private final String testCommand;

  /**
   * Begins a page.
   *
   * @param testCommand the Maven command that runs the test which calls {@link #verify}
   */
  public SettingsPage(String title, String testCommand) {
    this.testCommand = testCommand;
    markdown.append("# ").append(title).append('\n');
    paragraph("<!-- Generated from the declarations. To update it, run:\n" + command() + " -->");
  }

  /** Appends a second-level heading. */
  public SettingsPage heading(String title) {
    return paragraph("## " + title);
  }

  /** Appends Markdown, after a blank line. */
  public SettingsPage paragraph(String text) {
    markdown.append('\n').append(text.strip()).append('\n');
    return this;
  }

  /** Appends a table with one row for each setting, in the order of their declaration. */
  public SettingsPage table(SettingsSchema schema) {
    paragraph("| Key | Default | Values | Meaning |\n| --- | --- | --- | --- |");
    for (Setting<?> setting : schema.settings()) {
      String restart = setting.needsRestart() ? " **A change needs a restart.**" : "";
      markdown.append(
          "| `%s` | %s | %s | %s |\n"
              .formatted(
                  setting.key(),
                  cell(describeDefault(setting)),
                  cell(setting.allowed().replace("*", "\\*")),
                  cell(setting.description() + restart)));
    }
    return this;
  }

  private static String describeDefault(Setting<?> setting) {
    String text = setting.defaultText();
    if (text != null) {
      return text.isEmpty() ? "None" : "`" + text + "`";
    }
    String whenAbsent = setting.whenAbsent();
    return whenAbsent == null ? "Required" : whenAbsent;
  }

  private static String cell(String text) {
    return text.replace("|", "\\|");
  }

  /**
   * Checks that a UTF-8 file contains this page, whatever its line endings. With {@value
   * #UPDATE_PROPERTY}, it writes the file instead.
   *
   * @throws IllegalStateException if the file is missing or stale; the message says how to update
   *     it
   */
  public void verify(Path file) throws IOException {
    String page = markdown.toString();
    if (Boolean.getBoolean(UPDATE_PROPERTY)) {
      Files.writeString(file, page);
    } else if (!Files.exists(file) || !Files.readString(file).replace("\r\n", "\n").equals(page)) {
      throw new IllegalStateException(
          file + " does not match the declared settings. To update it, run: " + command());
    }
  }

  private String command() {
    return testCommand + " -D" + UPDATE_PROPERTY + "=true";
  }
}
