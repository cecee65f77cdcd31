package io.stillpoint.simulator.kernel;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.error.ClientMessages;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the server's code calls for the time, random numbers, files, logs and other facts that
 * differ between runs. See {@link Replaces}.
 */
public final class SystemSubstitutes {
  private static final int MAX_DEFINITIONS = 1_000;
  private static final Map<Bytes, TableDefinition> DEFINITIONS = new HashMap<>();

  private SystemSubstitutes() {}

  private static SplittableRandom random() {
    return Kernel.current().random();
  }

  @Replaces(value = System.class, isStatic = true)
  public static long nanoTime() {
    return Kernel.current().process().nanoTime();
  }

  @Replaces(value = System.class, isStatic = true)
  public static long currentTimeMillis() {
    return now().toEpochMilli();
  }

  @Replaces(value = Instant.class, isStatic = true)
  public static Instant now() {
    return Kernel.current().process().wallClock();
  }

  @Replaces(value = Caffeine.class, isStatic = true)
  public static Caffeine<Object, Object> newBuilder() {
    return Caffeine.newBuilder().ticker(() -> Kernel.current().elapsed().toNanos());
  }

  /** Keeps the values, so that the garbage collector decides nothing. */
  @Replaces(Caffeine.class)
  public static <K, V> Caffeine<K, V> weakValues(Caffeine<K, V> builder) {
    return builder;
  }

  /** Has version 4 like the original, because the version tells hidden tables from the others. */
  @Replaces(value = UUID.class, isStatic = true)
  public static UUID randomUUID() {
    return new UUID((random().nextLong() & ~0xF000L) | 0x4000L, random().nextLong());
  }

  /** The original counts in a static field, which would carry over from run to run. */
  @Replaces(value = WriteId.class, isStatic = true)
  public static WriteId fresh() {
    return new WriteId(random().nextLong(), random().nextLong());
  }

  /** Logs every cause. The original remembers the recent ones in a static field. */
  @Replaces(value = ClientMessages.class, isStatic = true)
  public static boolean isNew(String cause) {
    return true;
  }

  @Replaces(SecureRandom.class)
  public static void nextBytes(Random original, byte[] bytes) {
    random().nextBytes(bytes);
  }

  @Replaces({SecureRandom.class, ThreadLocalRandom.class})
  public static int nextInt(Random original) {
    return random().nextInt();
  }

  @Replaces({SecureRandom.class, ThreadLocalRandom.class})
  public static int nextInt(Random original, int from, int to) {
    return random().nextInt(from, to);
  }

  @Replaces(ThreadLocalRandom.class)
  public static long nextLong(Random original, long bound) {
    return random().nextLong(bound);
  }

  @Replaces(ThreadLocalRandom.class)
  public static long nextLong(Random original, long from, long to) {
    return random().nextLong(from, to);
  }

  @Replaces(Runtime.class)
  public static int availableProcessors(Runtime runtime) {
    return 2;
  }

  @Replaces(Runtime.class)
  public static long maxMemory(Runtime runtime) {
    return 256 << 20;
  }

  @Replaces(ProcessHandle.class)
  public static long pid(ProcessHandle process) {
    return 1;
  }

  @Replaces(value = System.class, isStatic = true)
  public static Map<String, String> getenv() {
    return Map.of();
  }

  @Replaces(value = InetAddress.class, isStatic = true)
  public static InetAddress getLocalHost() {
    return InetAddress.getLoopbackAddress();
  }

  @Replaces(value = Path.class, isStatic = true)
  public static Path of(String first, String... more) {
    return Kernel.current().files().getPath(first, more);
  }

  /** Only saves time: pollers decode the same documents again and again. */
  @Replaces(value = TableDocument.class, isStatic = true)
  public static TableDefinition decode(Bytes document) {
    if (DEFINITIONS.size() == MAX_DEFINITIONS) {
      DEFINITIONS.clear();
    }
    return DEFINITIONS.computeIfAbsent(document, TableDocument::decode);
  }

  /** Only saves time: the original throws and catches an exception if the folder exists. */
  @Replaces(value = Files.class, isStatic = true)
  public static Path createDirectories(Path folder, FileAttribute<?>... attributes)
      throws IOException {
    return Files.isDirectory(folder) ? folder : Files.createDirectories(folder, attributes);
  }

  /** On a real file system, an atomic move replaces its target. */
  @Replaces(value = Files.class, isStatic = true)
  public static Path move(Path from, Path to, CopyOption... options) throws IOException {
    return List.of(options).contains(StandardCopyOption.ATOMIC_MOVE)
        ? Files.move(from, to, StandardCopyOption.REPLACE_EXISTING)
        : Files.move(from, to, options);
  }

  /** A server opens a folder only to sync it, which Jimfs does not support. */
  @Replaces(value = FileChannel.class, isStatic = true)
  public static FileChannel open(Path path, OpenOption... options) throws IOException {
    return Files.isDirectory(path)
        ? FileChannel.open(of("/folder-sync"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
        : FileChannel.open(path, options);
  }

  @Replaces(value = LoggerFactory.class, isStatic = true)
  public static Logger getLogger(Class<?> owner) {
    return new TraceLogger(owner.getSimpleName());
  }

  @Replaces(value = LoggerFactory.class, isStatic = true)
  public static Logger getLogger(String name) {
    return new TraceLogger(name);
  }
}
