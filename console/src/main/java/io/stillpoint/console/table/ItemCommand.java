package io.stillpoint.console.table;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Items;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.server.audit.Actor;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Reference;
import picocli.CommandLine.Mixin;

/**
 * Base class of the commands that do what the web console's item explorer does, with its grants.
 */
abstract class ItemCommand extends ShellCommand {
  @Reference volatile Optional<Items> itemService;

  @Mixin AccountOption account;

  @Override
  protected final Set<Permission> requiredGrants() {
    return Set.of(
        Permission.ITEM_COMMANDS, isReadOnly() ? Permission.READ_ITEMS : Permission.EDIT_ITEMS);
  }

  @Override
  protected final boolean quotesItems() {
    return true;
  }

  final Items.Sender sender() {
    Actor actor = invoker().actor();
    return new Items.Sender(actor.source(), actor.user(), actor.address(), account.id());
  }
}
