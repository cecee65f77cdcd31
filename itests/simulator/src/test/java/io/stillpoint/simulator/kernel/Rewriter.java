package io.stillpoint.simulator.kernel;

import java.lang.reflect.Method;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Changes a class's bytecode so that it calls the {@linkplain Replaces substitutes}. */
final class Rewriter {
  private static final String POOL = Type.getInternalName(ThreadPoolExecutor.class);
  private static final String SIMULATED_POOL = Type.getInternalName(SimulatedExecutor.class);

  private static final Set<String> UNSEEDED =
      Set.of(
          Type.getInternalName(ThreadLocalRandom.class), Type.getInternalName(SecureRandom.class));

  /** The substitute for the overloads of {@code of}, by their class. */
  private static final Map<String, String> FACTORIES =
      Map.of("java/util/Set", "setOf", "java/util/Map", "mapOf");

  private final Map<Signature, Handle> substitutes = new HashMap<>();

  private record Signature(String owner, String name, List<Type> parameters) {}

  Rewriter() {
    Stream.of(ThreadSubstitutes.class, SystemSubstitutes.class, CollectionSubstitutes.class)
        .flatMap(type -> Stream.of(type.getMethods()))
        .filter(method -> method.isAnnotationPresent(Replaces.class))
        .forEach(this::addSubstitute);
  }

  private void addSubstitute(Method method) {
    Replaces original = method.getAnnotation(Replaces.class);
    List<Type> parameters =
        Stream.of(Type.getArgumentTypes(method)).skip(original.isStatic() ? 0 : 1).toList();
    Handle substitute =
        new Handle(
            Opcodes.H_INVOKESTATIC,
            Type.getInternalName(method.getDeclaringClass()),
            method.getName(),
            Type.getMethodDescriptor(method),
            false);
    for (Class<?> owner : original.value()) {
      substitutes.put(
          new Signature(Type.getInternalName(owner), method.getName(), parameters), substitute);
    }
  }

  private Optional<Handle> substituteFor(String owner, String name, String descriptor) {
    return Optional.ofNullable(
        substitutes.get(new Signature(owner, name, List.of(Type.getArgumentTypes(descriptor)))));
  }

  byte[] rewrite(byte[] original) {
    ClassNode type = new ClassNode();
    new ClassReader(original).accept(type, 0);
    SmallLimits.apply(type);
    for (MethodNode method : type.methods) {
      for (AbstractInsnNode instruction : method.instructions.toArray()) {
        if (!readsClockAtLoading(method, instruction)) {
          rewrite(method.instructions, instruction);
        }
      }
      requireSeededRandomness(type, method);
      if ((method.access & Opcodes.ACC_SYNCHRONIZED) != 0) {
        useSimulatedMonitor(type, method);
      }
    }
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    type.accept(writer);
    return writer.toByteArray();
  }

  /**
   * Static initializers are exempt, because a substitute there would run for the first seed only.
   */
  private static void requireSeededRandomness(ClassNode type, MethodNode method) {
    for (AbstractInsnNode instruction : method.instructions) {
      if (instruction instanceof MethodInsnNode call
          && UNSEEDED.contains(call.owner)
          && call.name.startsWith("next")
          && !method.name.equals("<clinit>")) {
        throw new LinkageError(
            "%s needs a substitute for %s.%s%s"
                .formatted(type.name, call.owner, call.name, call.desc));
      }
    }
  }

  /** Reading the simulated clock advances it, which only the first run would then see. */
  private static boolean readsClockAtLoading(MethodNode method, AbstractInsnNode instruction) {
    return method.name.equals("<clinit>")
        && instruction instanceof MethodInsnNode call
        && call.name.equals("nanoTime");
  }

  private void rewrite(InsnList code, AbstractInsnNode instruction) {
    if (instruction instanceof MethodInsnNode call) {
      rewriteCall(code, call);
    } else if (instruction instanceof InvokeDynamicInsnNode dynamic
        && dynamic.bsm.getName().equals("metafactory")) {
      rewriteMethodReference(dynamic);
    } else if (instruction.getOpcode() == Opcodes.MONITORENTER) {
      code.set(instruction, monitorCall("enterMonitor"));
    } else if (instruction.getOpcode() == Opcodes.MONITOREXIT) {
      code.set(instruction, monitorCall("exitMonitor"));
    } else if (instruction instanceof TypeInsnNode creation
        && creation.getOpcode() == Opcodes.NEW
        && creation.desc.equals(POOL)) {
      creation.desc = SIMULATED_POOL;
    }
  }

  private void rewriteCall(InsnList code, MethodInsnNode call) {
    if (call.owner.equals(POOL) && call.name.equals("<init>")) {
      call.owner = SIMULATED_POOL;
    } else if (call.name.equals("of") && FACTORIES.containsKey(call.owner)) {
      boolean takesArray = call.desc.startsWith("([");
      if (!takesArray) {
        code.insertBefore(call, packIntoArray(Type.getArgumentCount(call.desc)));
      }
      code.set(
          call,
          new MethodInsnNode(
              Opcodes.INVOKESTATIC,
              Type.getInternalName(CollectionSubstitutes.class),
              FACTORIES.get(call.owner),
              "([Ljava/lang/Object;)L" + call.owner + ";"));
    } else {
      substituteFor(call.owner, call.name, call.desc)
          .map(to ->
              new MethodInsnNode(Opcodes.INVOKESTATIC, to.getOwner(), to.getName(), to.getDesc()))
          .ifPresent(substitute -> code.set(call, substitute));
    }
  }

  private void rewriteMethodReference(InvokeDynamicInsnNode reference) {
    Handle target = (Handle) reference.bsmArgs[1];
    substituteFor(target.getOwner(), target.getName(), target.getDesc())
        .ifPresent(substitute -> {
          reference.bsmArgs[1] = substitute;
          // A bound receiver must have exactly the type of the substitute's first parameter.
          Type[] bound =
              Arrays.copyOf(
                  Type.getArgumentTypes(substitute.getDesc()),
                  Type.getArgumentCount(reference.desc));
          reference.desc = Type.getMethodDescriptor(Type.getReturnType(reference.desc), bound);
        });
  }

  /** Returns code that replaces the top references on the stack with an array of them. */
  private static InsnList packIntoArray(int count) {
    InsnList code = new InsnList();
    code.add(new LdcInsnNode(count));
    code.add(new TypeInsnNode(Opcodes.ANEWARRAY, "java/lang/Object"));
    for (int index = count - 1; index >= 0; index--) {
      // From (value, array) to (array, array, index, value).
      code.add(new InsnNode(Opcodes.DUP_X1));
      code.add(new InsnNode(Opcodes.SWAP));
      code.add(new LdcInsnNode(index));
      code.add(new InsnNode(Opcodes.SWAP));
      code.add(new InsnNode(Opcodes.AASTORE));
    }
    return code;
  }

  /** Makes a synchronized method enter its monitor first, and exit it when it returns or throws. */
  private static void useSimulatedMonitor(ClassNode type, MethodNode method) {
    method.access &= ~Opcodes.ACC_SYNCHRONIZED;
    boolean isStatic = (method.access & Opcodes.ACC_STATIC) != 0;
    Function<String, InsnList> onMonitor =
        name -> {
          InsnList call = new InsnList();
          call.add(
              isStatic
                  ? new LdcInsnNode(Type.getObjectType(type.name))
                  : new VarInsnNode(Opcodes.ALOAD, 0));
          call.add(monitorCall(name));
          return call;
        };
    InsnList code = method.instructions;
    for (AbstractInsnNode instruction : code.toArray()) {
      if (instruction.getOpcode() >= Opcodes.IRETURN && instruction.getOpcode() <= Opcodes.RETURN) {
        code.insertBefore(instruction, onMonitor.apply("exitMonitor"));
      }
    }
    LabelNode body = new LabelNode();
    code.insert(body);
    code.insert(onMonitor.apply("enterMonitor"));

    LabelNode handler = new LabelNode();
    Object[] locals = isStatic ? new Object[0] : new Object[] {type.name};
    code.add(handler);
    code.add(
        new FrameNode(
            Opcodes.F_FULL, locals.length, locals, 1, new Object[] {"java/lang/Throwable"}));
    code.add(onMonitor.apply("exitMonitor"));
    code.add(new InsnNode(Opcodes.ATHROW));
    method.tryCatchBlocks.add(new TryCatchBlockNode(body, handler, handler, null));
  }

  private static MethodInsnNode monitorCall(String name) {
    return new MethodInsnNode(
        Opcodes.INVOKESTATIC,
        Type.getInternalName(ThreadSubstitutes.class),
        name,
        "(Ljava/lang/Object;)V");
  }
}
