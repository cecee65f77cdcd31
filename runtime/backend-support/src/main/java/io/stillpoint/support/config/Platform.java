package io.stillpoint.support.config;

import com.sun.security.auth.module.UnixSystem;
import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * Makes all calls that need a POSIX system, and decides what replaces them on Windows (DEV-5).
 * Thread-safe.
 *
 * <p>On Windows, an access control list (ACL) takes the place of a mode. Nothing takes the place of
 * syncing a folder, so durable writes are refused there, except in a folder that is temporary
 * anyway.
 */
public final class Platform {
  /** On Windows, a file of this name marks a folder whose content ends with its server. */
  public static final String TEMPORARY_MARKER = ".stillpoint-temporary";

  private static final boolean POSIX = File.separatorChar == '/';
  private static final int GROUP_AND_OTHERS = 0077;

  /** Like root, these can read any file, whatever its ACL says. */
  private static final Set<String> WINDOWS_SUPERUSERS =
      Set.of("NT AUTHORITY\\SYSTEM", "BUILTIN\\Administrators");

  private static volatile @Nullable UserPrincipal windowsUser;

  /** What stat(2) reports about a file. */
  public record FileStatus(int mode, long uid, long gid, int links) {
    public static final int GROUP_WRITE = 0020;
    public static final int OTHERS_WRITE = 0002;
    private static final int GROUP_OR_OTHERS_ENTER = 0011;

    /** Returns whether the mode has any of these bits. */
    public boolean hasAny(int bits) {
      return (mode & bits) != 0;
    }

    /** Returns whether this file has no other name, and only its folder's owner can enter that. */
    public boolean isOutOfReachIn(FileStatus folder) {
      return links == 1 && !folder.hasAny(GROUP_OR_OTHERS_ENTER);
    }
  }

  /** A process's user and groups. */
  public record User(long uid, List<Long> groups) {}

  private record InitialAcl(String name, List<AclEntry> value)
      implements FileAttribute<List<AclEntry>> {}

  private Platform() {}

  /** Returns false on Windows, where the methods that say "POSIX only" must not be called. */
  public static boolean isPosix() {
    return POSIX;
  }

  /** Returns the attributes of a new file that only this user can use. */
  public static FileAttribute<?>[] privateFile() throws IOException {
    return ownerOnly("rw-------", false);
  }

  /** Returns the attributes of a new folder that only this user can use. */
  public static FileAttribute<?>[] privateFolder() throws IOException {
    return ownerOnly("rwx------", true);
  }

  private static FileAttribute<?>[] ownerOnly(String mode, boolean folder) throws IOException {
    return new FileAttribute<?>[] {
      POSIX
          ? PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
          : new InitialAcl("acl:acl", ownerOnlyAcl(folder))
    };
  }

  /**
   * Closes an existing file or folder to other users.
   *
   * @throws IOException also if a Windows drive ignores ACLs, as FAT does
   */
  public static void makePrivate(Path path) throws IOException {
    boolean folder = Files.isDirectory(path);
    if (POSIX) {
      Files.setPosixFilePermissions(
          path, PosixFilePermissions.fromString(folder ? "rwx------" : "rw-------"));
      return;
    }
    acl(path).setAcl(ownerOnlyAcl(folder));
    if (!isPrivate(path)) {
      throw new IOException(
          "Windows cannot close " + path + " to other users. Set TMP to a folder on an NTFS drive");
    }
  }

  /** Returns whether a path belongs to this user. A symbolic link is not followed. */
  public static boolean isOwnedByUser(Path path) throws IOException {
    return POSIX
        ? status(path, LinkOption.NOFOLLOW_LINKS).uid() == user().uid()
        : owner(path).equals(windowsUser());
  }

  /** Returns whether a path belongs to this user, is no symbolic link, and admits no other user. */
  public static boolean isPrivate(Path path) throws IOException {
    if (!isOwnedByUser(path) || Files.isSymbolicLink(path)) {
      return false;
    }
    if (POSIX) {
      return !status(path).hasAny(GROUP_AND_OTHERS);
    }
    UserPrincipal user = windowsUser();
    List<AclEntry> entries = acl(path).getAcl();
    // Java reports a missing ACL, which admits everyone, as an empty one.
    return !entries.isEmpty()
        && entries.stream()
            .filter(entry -> entry.type() == AclEntryType.ALLOW)
            .map(AclEntry::principal)
            .allMatch(
                allowed -> allowed.equals(user) || WINDOWS_SUPERUSERS.contains(allowed.getName()));
  }

  /** Returns the owner of a path. A symbolic link is not followed. */
  public static UserPrincipal owner(Path path) throws IOException {
    return Files.getOwner(path, LinkOption.NOFOLLOW_LINKS);
  }

  private static AclFileAttributeView acl(Path path) {
    return Files.getFileAttributeView(path, AclFileAttributeView.class);
  }

  private static List<AclEntry> ownerOnlyAcl(boolean folder) throws IOException {
    AclEntry.Builder entry =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(windowsUser())
            .setPermissions(AclEntryPermission.values());
    if (folder) {
      // Windows lets a user open a file by its path even if the folder is closed.
      entry.setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }
    return List.of(entry.build());
  }

  /** Asks who owns a new file, because {@code user.name} lacks the domain and can be ambiguous. */
  private static UserPrincipal windowsUser() throws IOException {
    UserPrincipal user = windowsUser;
    if (user == null) {
      Path probe = Files.createTempFile("stillpoint-owner-", null);
      try {
        user = owner(probe);
        windowsUser = user;
      } finally {
        deleteUnlessInUse(probe);
      }
    }
    return user;
  }

  /** Returns a file's mode or ACL, for {@link #setPermissions} or to create another file with. */
  public static FileAttribute<?> permissions(Path file) throws IOException {
    return POSIX
        ? PosixFilePermissions.asFileAttribute(Files.getPosixFilePermissions(file))
        : new InitialAcl("acl:acl", acl(file).getAcl());
  }

  /** Sets a file's mode or ACL, regardless of the umask. */
  public static void setPermissions(Path file, FileAttribute<?>... permissions) throws IOException {
    for (FileAttribute<?> attribute : permissions) {
      Files.setAttribute(file, attribute.name(), attribute.value());
    }
  }

  /** Makes a file's content, or the names in a folder, survive a power failure. */
  public static void sync(Path path) throws IOException {
    requireDurable(path);
    if (POSIX) {
      try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }

  /** Fails if {@link #sync} would refuse a path, which need not exist. Call it before writing. */
  public static void requireDurable(Path path) throws IOException {
    if (POSIX) {
      return;
    }
    for (Path folder = path.toAbsolutePath().normalize();
        folder != null;
        folder = folder.getParent()) {
      if (Files.exists(folder.resolve(TEMPORARY_MARKER))) {
        return;
      }
    }
    throw new IOException(
        "On Windows, "
            + path
            + " cannot be written durably. Use a path in the server's temporary data folder, or run the server in WSL or a container.");
  }

  /**
   * Deletes a file or an empty folder, if it exists. On Windows, leaves what cannot be deleted yet:
   * an open file, a loaded library, a working directory, and so their folders.
   */
  public static void deleteUnlessInUse(Path path) throws IOException {
    try {
      Files.deleteIfExists(path);
    } catch (FileSystemException e) {
      if (POSIX) {
        throw e;
      }
    }
  }

  /** Returns a file's mode, owner and number of names. POSIX only. */
  public static FileStatus status(Path path, LinkOption... options) throws IOException {
    Map<String, Object> found = Files.readAttributes(path, "unix:mode,uid,gid,nlink", options);
    ToIntFunction<String> field = name -> (Integer) Objects.requireNonNull(found.get(name));
    return new FileStatus(
        field.applyAsInt("mode"),
        Integer.toUnsignedLong(field.applyAsInt("uid")),
        Integer.toUnsignedLong(field.applyAsInt("gid")),
        field.applyAsInt("nlink"));
  }

  /** Returns this process's user; outside Linux, with only its primary group. POSIX only. */
  public static User user() throws IOException {
    // Prefer /proc: UnixSystem may report root for a user without a name, as is common in
    // containers.
    List<String> status = proc("self/status");
    if (status.isEmpty()) {
      UnixSystem system = new UnixSystem();
      return new User(system.getUid(), List.of(system.getGid()));
    }
    return new User(ids(status, "Uid").get(0), ids(status, "Gid|Groups"));
  }

  private static List<Long> ids(List<String> status, String fields) {
    return status.stream()
        .filter(line -> line.matches("(" + fields + "):.*"))
        .flatMap(line -> Stream.of(line.split("\\s+")).skip(1))
        .map(Long::valueOf)
        .toList();
  }

  /**
   * Returns whether Linux has mounted a path read-only. FileStore.isReadOnly misses a bind mount
   * within one device.
   */
  public static boolean isMountedReadOnly(Path path) throws IOException {
    Path real = path.toRealPath();
    boolean readOnly = false;
    int longest = 0;
    for (String line : proc("self/mounts")) {
      String[] fields = line.split(" ", -1);
      String mountPoint = fields[1].replace("\\040", " ");
      String prefix = mountPoint.endsWith("/") ? mountPoint : mountPoint + "/";
      if ((real + "/").startsWith(prefix) && prefix.length() >= longest) {
        longest = prefix.length();
        readOnly = fields[3].matches("ro(,.*)?");
      }
    }
    return readOnly;
  }

  /** Returns the lines of a file below {@code /proc}; none if it is missing, as outside Linux. */
  public static List<String> proc(String name) throws IOException {
    Path file = Path.of("/proc", name);
    return POSIX && Files.exists(file)
        ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
        : List.of();
  }

  /**
   * Listens on a new Unix socket that only this user can open. The caller closes it. POSIX only.
   */
  public static ServerSocketChannel listen(Path socket) throws IOException {
    ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      listener.bind(UnixDomainSocketAddress.of(socket));
      makePrivate(socket);
      return listener;
    } catch (IOException e) {
      listener.close();
      throw e;
    }
  }

  /** Connects to a Unix socket. The caller closes the channel. POSIX only. */
  public static SocketChannel connect(Path socket) throws IOException {
    return SocketChannel.open(UnixDomainSocketAddress.of(socket));
  }

  /** Returns the user at the other end of a Unix socket. POSIX only. */
  public static UserPrincipal peer(SocketChannel channel) throws IOException {
    return channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
  }

  /**
   * Runs an action at each SIGTERM, instead of exiting. A shutdown hook can neither tell that
   * signal from Ctrl-C nor see a second one. This uses reflection, because the compiler's warning
   * about {@code sun.misc.Signal} cannot be suppressed.
   */
  public static void onTermSignal(Runnable action) throws ReflectiveOperationException {
    // With this loader, bnd does not make every bundle import the package.
    ClassLoader jdk = ClassLoader.getPlatformClassLoader();
    Class<?> signal = jdk.loadClass("sun.misc.Signal");
    Class<?> handler = jdk.loadClass("sun.misc.SignalHandler");
    MethodHandle run =
        MethodHandles.publicLookup()
            .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
            .bindTo(action);
    signal
        .getMethod("handle", signal, handler)
        .invoke(
            null,
            signal.getConstructor(String.class).newInstance("TERM"),
            MethodHandleProxies.asInterfaceInstance(
                handler, MethodHandles.dropArguments(run, 0, signal)));
  }
}
