package io.stillpoint.simulator.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Lowers limits of the server that the few, small writes of a run would never reach. */
final class SmallLimits {
  /** The compiler inlines constants, so a limit is found by its value as a {@code long}. */
  private record Limit(String name, long real, long simulated) {}

  private static final Map<String, Limit> BY_CLASS =
      Map.of(
          "io/stillpoint/engine/changelog/HeadLocator", new Limit("CHUNKS_PER_KEY", 256, 2),
          "io/stillpoint/backup/continuous/ItemVersion", new Limit("FILE_BYTES", 2 << 20, 200));

  private SmallLimits() {}

  static void apply(ClassNode type) {
    Limit limit = BY_CLASS.get(type.name);
    if (limit == null) {
      return;
    }
    List<LdcInsnNode> uses = new ArrayList<>();
    for (MethodNode method : type.methods) {
      for (AbstractInsnNode instruction : method.instructions) {
        if (instruction instanceof LdcInsnNode constant && constant.cst.equals(limit.real())) {
          uses.add(constant);
        }
      }
    }
    if (uses.size() != 1) {
      throw new LinkageError("%s must use %s exactly once".formatted(type.name, limit));
    }
    uses.get(0).cst = limit.simulated();
  }
}
