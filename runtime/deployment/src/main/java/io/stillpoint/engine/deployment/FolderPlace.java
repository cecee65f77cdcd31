package io.stillpoint.engine.deployment;

import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.engine.codec.RecordCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where a data folder is. A folder that is restored in place keeps its path, and one that is
 * renamed keeps its file key. A copy keeps neither.
 *
 * @param fileKey the file system's own name for the folder, such as its device and inode
 */
record FolderPlace(String path, String fileKey) {
  static final FolderPlace UNKNOWN = new FolderPlace("", "");
  static final RecordCodec<FolderPlace> CODEC =
      RecordCodec.json(
          "place of the data folder",
          fields ->
              new FolderPlace(
                  fields.required("path", TEXT, FolderPlace::path),
                  fields.required("fileKey", TEXT, FolderPlace::fileKey)));

  static FolderPlace of(@Nullable Path folder) {
    if (folder == null) {
      return UNKNOWN;
    }
    try {
      Path real = folder.toRealPath();
      Object key = Files.readAttributes(real, BasicFileAttributes.class).fileKey();
      return new FolderPlace(real.toString(), Objects.toString(key, real.toString()));
    } catch (IOException e) {
      return new FolderPlace(folder.toString(), folder.toString());
    }
  }

  boolean isCopyOf(FolderPlace earlier) {
    return !earlier.equals(UNKNOWN)
        && !path.equals(earlier.path)
        && !fileKey.equals(earlier.fileKey);
  }
}
