package io.stillpoint.support.config;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/**
 * Records in {@code data/INSTANCE.identity} which database an instance last served from, so that a
 * wrong setting cannot replace it with another (OPS-5). The engine writes these files. An operator
 * deletes one to accept another database. Immutable.
 *
 * @param location the database as its backend describes it; empty if the backend does not
 * @param cluster the cluster ID
 * @param store the ID of the metadata store; empty unless this is the home instance
 * @param used whether the instance holds tables, or its metadata store has held tables or keys
 */
public record IdentityFile(
    String instance, String location, String cluster, String store, boolean used) {
  /** The service property, a String, with which an instance declares its location. */
  public static final String LOCATION = "stillpoint.location";

  private static final String SUFFIX = ".identity";

  public static Path path(Path dataFolder, String instance) {
    return dataFolder.resolve("data").resolve(instance + SUFFIX);
  }

  /**
   * Reads an instance's file, if it has one.
   *
   * @throws IOException with the remedy, if the file is unreadable or damaged
   */
  public static Optional<IdentityFile> read(Path dataFolder, String instance) throws IOException {
    Path file = path(dataFolder, instance);
    Properties values = new Properties();
    try (InputStream bytes = Files.newInputStream(file)) {
      values.load(bytes);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      values.clear();
    }
    if (!values.keySet().containsAll(Set.of("location", "cluster", "store", "used"))) {
      throw new IOException(
          file + " is unreadable or damaged. Check the files in etc/, delete it, and restart.");
    }
    return Optional.of(
        new IdentityFile(
            instance,
            values.getProperty("location"),
            values.getProperty("cluster"),
            values.getProperty("store"),
            !values.getProperty("used").equals("false")));
  }

  /** Reads the files of all instances. Fails like {@link #read}. */
  public static List<IdentityFile> readAll(Path dataFolder) throws IOException {
    List<IdentityFile> all = new ArrayList<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(dataFolder.resolve("data"), "*" + SUFFIX)) {
      for (Path file : files) {
        read(dataFolder, file.getFileName().toString().replace(SUFFIX, "")).ifPresent(all::add);
      }
    } catch (NoSuchFileException e) {
      return List.of();
    }
    return all;
  }

  /** Replaces the file atomically and durably. */
  public void write(Path dataFolder) throws IOException {
    Properties values = new Properties();
    values.putAll(
        Map.of("location", location, "cluster", cluster, "store", store, "used", "" + used));
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    values.store(
        content,
        "To let this instance use another database, stop the server and delete this file.");
    DurableFiles.replace(path(dataFolder, instance), content.toByteArray());
  }

  /** Returns whether the server must not use any other metadata store than this instance's. */
  public boolean bindsStore() {
    return used && !store.isEmpty();
  }

  /** Returns whether the instance holds data that a database at a new location must also have. */
  public boolean isMovedTo(String newLocation) {
    return used && !location.isEmpty() && !location.equals(newLocation);
  }

  /**
   * Explains why a database is refused, and how to proceed.
   *
   * @param finding a clause about the refused database
   */
  public String refusal(Path dataFolder, String finding) {
    return "%s on the instance '%s'%s, but %s. Correct the files in etc/, or restore the database. To abandon %s, stop the server and delete %s."
        .formatted(
            store.isEmpty() ? "There are tables" : "This server's metadata store is",
            instance,
            location.isEmpty() ? "" : " in " + location,
            finding,
            store.isEmpty() ? "the tables" : "the metadata store and its access keys",
            path(dataFolder, instance));
  }
}
