package io.stillpoint.plugins.jar;

import static java.lang.classfile.ClassFile.MAGIC_NUMBER;

import java.io.IOException;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a class file needs in order to load.
 *
 * @param javaVersion the oldest Java release that loads the class, such as 17
 * @param supertypes its superclass and interfaces, in the form {@code java/lang/Object}
 * @param references its supertypes and the classes whose members it uses
 */
record ClassFile(int javaVersion, List<String> supertypes, List<String> references) {
  private static final int MAJOR_VERSION_POSITION = 6;

  /** A class file's major version exceeds the number of its Java release by this much. */
  private static final int VERSION_OFFSET = 44;

  static ClassFile parse(String name, byte[] content) throws IOException {
    try {
      // The JDK's parser rejects the classes of a newer release without returning their version.
      ByteBuffer header = ByteBuffer.wrap(content);
      int javaVersion = header.getChar(MAJOR_VERSION_POSITION) - VERSION_OFFSET;
      return header.getInt(0) == MAGIC_NUMBER && javaVersion > Runtime.version().feature()
          ? new ClassFile(javaVersion, List.of(), List.of())
          : read(javaVersion, java.lang.classfile.ClassFile.of().parse(content));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IOException("the entry " + name + " is not a valid class file", e);
    }
  }

  private static ClassFile read(int javaVersion, ClassModel model) {
    List<String> supertypes = new ArrayList<>();
    model.superclass().ifPresent(type -> supertypes.add(type.asInternalName()));
    model.interfaces().forEach(type -> supertypes.add(type.asInternalName()));

    // Not every class constant counts: some only describe annotations, which need not be present.
    List<String> references = new ArrayList<>(supertypes);
    for (PoolEntry constant : model.constantPool()) {
      if (constant instanceof MemberRefEntry member) {
        references.add(member.owner().asInternalName());
      }
    }
    return new ClassFile(javaVersion, supertypes, references);
  }
}
