package io.stillpoint.console.command;

import io.stillpoint.engine.admin.Permission;
import io.stillpoint.server.audit.Actor;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who runs a command, and from where.
 *
 * @param directory the working directory of a local client; null if it is unknown
 * @param upload the jar that a remote client has sent in place of a path, or null
 */
public record Invoker(
    Actor actor, Set<Permission> permissions, @Nullable Path directory, @Nullable Path upload) {
  /** Returns a user of the server's machine, who may do everything. */
  public static Invoker local(String user, @Nullable Path directory) {
    return new Invoker(new Actor("shell", user, ""), Set.of(Permission.values()), directory, null);
  }

  public static Invoker remote(Actor actor, Set<Permission> permissions) {
    return new Invoker(actor, permissions, null, null);
  }

  public Invoker withUpload(Path jar) {
    return new Invoker(actor, permissions, directory, jar);
  }

  public Invoker with(Permission added) {
    Set<Permission> all = EnumSet.of(added);
    all.addAll(permissions);
    return new Invoker(actor, all, directory, upload);
  }

  public boolean may(Permission permission) {
    return permissions.contains(permission)
        || (permission == Permission.MOVE_TABLES && permissions.contains(Permission.EDIT_ITEMS));
  }

  public boolean isRemote() {
    return !may(Permission.SERVER_SHELL);
  }

  /** Resolves a path against the client's working directory. */
  public Path resolve(String path) {
    return directory == null ? Path.of(path) : directory.resolve(path.replaceFirst("^\\./+", ""));
  }

  /** Returns a sentence about the permissions that this invoker lacks, if any. */
  public Optional<String> denial(Set<Permission> needed) {
    List<String> lacking =
        needed.stream()
            .filter(permission -> !may(permission))
            // The grant to edit items includes that to read them.
            .filter(permission ->
                permission != Permission.READ_ITEMS || !needed.contains(Permission.EDIT_ITEMS))
            .sorted()
            .map(Permission::source)
            .toList();
    return lacking.isEmpty()
        ? Optional.empty()
        : Optional.of("Permission denied: this needs " + String.join(" and ", lacking) + ".");
  }
}
