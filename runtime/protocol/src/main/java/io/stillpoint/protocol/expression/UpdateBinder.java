package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.protocol.expression.Syntax.Action;
import io.stillpoint.protocol.expression.Syntax.Clause;
import io.stillpoint.protocol.expression.Syntax.ClauseKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compiles a parsed UpdateExpression into an {@link UpdateProgram}.
 *
 * <p>Errors are reported in DynamoDB's order: undefined names, undefined values, overlapping or
 * conflicting paths, operands of ADD and DELETE, then operands of SET.
 */
final class UpdateBinder {
  private static final Set<AttributeValue.Type> ADDABLE =
      EnumSet.of(
          AttributeValue.Type.N,
          AttributeValue.Type.SS,
          AttributeValue.Type.NS,
          AttributeValue.Type.BS);
  private static final Set<AttributeValue.Type> DELETABLE =
      EnumSet.of(AttributeValue.Type.SS, AttributeValue.Type.NS, AttributeValue.Type.BS);

  private final Binding binding;

  UpdateBinder(Binding binding) {
    this.binding = binding;
  }

  UpdateProgram bind(Syntax.Update update) {
    visit(update, binding::path, value -> {});
    visit(update, path -> {}, binding::value);
    List<DocumentPath> targets = new ArrayList<>();
    for (Clause clause : update.clauses()) {
      clause.actions().forEach(action -> targets.add(binding.path(action.target())));
    }
    PathTree tree = PathTree.of(targets, binding);
    requireType(update, ClauseKind.ADD, ADDABLE);
    requireType(update, ClauseKind.DELETE, DELETABLE);
    List<UpdateAction> actions = new ArrayList<>();
    for (Clause clause : update.clauses()) {
      clause.actions().forEach(action -> actions.add(action(clause.kind(), action)));
    }
    return new UpdateProgram(targets, actions, tree, binding, givenBytes(update, targets));
  }

  /**
   * Sums the bytes that SET and ADD are given: the names in each target, and each use of a value.
   * Stops above the item size limit, because one large value can be used hundreds of times.
   */
  private long givenBytes(Syntax.Update update, List<DocumentPath> targets) {
    long[] size = new long[1];
    Iterator<DocumentPath> target = targets.iterator();
    for (Clause clause : update.clauses()) {
      boolean counts = clause.kind() == ClauseKind.SET || clause.kind() == ClauseKind.ADD;
      for (Action action : clause.actions()) {
        DocumentPath path = target.next();
        if (counts && size[0] <= ItemSize.MAX_ITEM_SIZE) {
          size[0] += path.nameBytes();
          visit(
              action.value(), operand -> {}, value -> size[0] += ItemSize.of(binding.value(value)));
        }
      }
    }
    return size[0];
  }

  private static void visit(
      Syntax.Update update, Consumer<Syntax.Path> paths, Consumer<Syntax.Value> values) {
    for (Clause clause : update.clauses()) {
      for (Action action : clause.actions()) {
        paths.accept(action.target());
        visit(action.value(), paths, values);
      }
    }
  }

  private static void visit(
      @Nullable Syntax operand, Consumer<Syntax.Path> paths, Consumer<Syntax.Value> values) {
    if (operand instanceof Syntax.Path path) {
      paths.accept(path);
    } else if (operand instanceof Syntax.Value value) {
      values.accept(value);
    } else if (operand instanceof Syntax.Call call) {
      call.arguments().forEach(argument -> visit(argument, paths, values));
    } else if (operand instanceof Syntax.Arithmetic sum) {
      visit(sum.left(), paths, values);
      visit(sum.right(), paths, values);
    }
  }

  private void requireType(
      Syntax.Update update, ClauseKind kind, Set<AttributeValue.Type> allowed) {
    for (Clause clause : update.clauses()) {
      for (Action action : clause.actions()) {
        AttributeValue.Type type = clause.kind() == kind ? constant(action).type() : null;
        if (type != null && !allowed.contains(type)) {
          throw binding.invalid(
              "Incorrect operand type for operator or function; operator: "
                  + kind
                  + ", operand type: "
                  + longName(type)
                  + ", typeSet: ALLOWED_FOR_"
                  + kind
                  + "_OPERAND");
        }
      }
    }
  }

  /** Returns a type's name as DynamoDB spells it in errors about ADD and DELETE. */
  private static String longName(AttributeValue.Type type) {
    return switch (type) {
      case S -> "STRING";
      case N -> "NUMBER";
      case B -> "Binary";
      case BOOL -> "BOOL";
      case NULL -> "NULL";
      case L -> "LIST";
      case M -> "MAP";
      case SS -> "STRING_SET";
      case NS -> "NUMBER_SET";
      case BS -> "BINARY_SET";
    };
  }

  private AttributeValue constant(Action action) {
    return binding.value((Syntax.Value) Objects.requireNonNull(action.value()));
  }

  private UpdateAction action(ClauseKind kind, Action action) {
    UpdateAction bound =
        switch (kind) {
          case SET -> new UpdateAction.Assign(operand(Objects.requireNonNull(action.value())));
          case REMOVE -> new UpdateAction.Remove();
          case ADD -> new UpdateAction.Add(constant(action));
          case DELETE -> new UpdateAction.Delete(constant(action));
        };
    return action.targetType() == null ? bound : new UpdateAction.Typed(action.targetType(), bound);
  }

  private Operand operand(Syntax operand) {
    if (operand instanceof Syntax.Path path) {
      return new Operand.Reference(binding.path(path));
    }
    if (operand instanceof Syntax.Value value) {
      return new Operand.Constant(binding.value(value));
    }
    if (operand instanceof Syntax.Arithmetic sum) {
      Operand left = requireOperandType(sum.operator(), AttributeValue.Type.N, operand(sum.left()));
      Operand right =
          requireOperandType(sum.operator(), AttributeValue.Type.N, operand(sum.right()));
      return new Operand.Arithmetic(sum.operator().equals("-"), left, right);
    }
    return call((Syntax.Call) operand);
  }

  private Operand call(Syntax.Call call) {
    binding.requireOperandCount(call, 2);
    Operand first = operand(call.arguments().get(0));
    Operand second = operand(call.arguments().get(1));
    if (call.function().equals("if_not_exists")) {
      return new Operand.IfNotExists(binding.requirePath(call.function(), first), second);
    }
    return new Operand.ListAppend(
        requireOperandType(call.function(), AttributeValue.Type.L, first),
        requireOperandType(call.function(), AttributeValue.Type.L, second));
  }

  /**
   * Checks the type of a constant operand. Attribute types are checked when the update is applied.
   */
  private Operand requireOperandType(
      String operator, AttributeValue.Type allowed, Operand operand) {
    if (operand.type() != null && operand.type() != allowed) {
      throw binding.incorrectOperand(operator, operand.type().name());
    }
    return operand;
  }
}
