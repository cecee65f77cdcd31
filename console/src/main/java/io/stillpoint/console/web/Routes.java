package io.stillpoint.console.web;

import static io.stillpoint.console.web.Audience.ADMINISTRATOR;
import static io.stillpoint.console.web.Audience.CODE_INSTALLER;
import static io.stillpoint.console.web.Audience.ITEM_EDITOR;
import static io.stillpoint.console.web.Audience.ITEM_READER;
import static io.stillpoint.console.web.Audience.PROBE;
import static io.stillpoint.console.web.Audience.READER;
import static io.stillpoint.console.web.Audience.REMOTE_SHELL;
import static io.stillpoint.console.web.Audience.SCRAPER;
import static io.stillpoint.console.web.Audience.SIGNED_IN;
import static io.stillpoint.console.web.Audience.TABLE_MOVER;
import static io.stillpoint.console.web.Audience.VISITOR;
import static io.stillpoint.console.web.Route.get;
import static io.stillpoint.console.web.Route.json;
import static io.stillpoint.console.web.Route.post;

import io.stillpoint.console.health.HealthMonitor;
import io.stillpoint.console.web.Route.Handler;
import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Lists every request that the admin listener serves, and who may send it. Thread-safe. */
@Component(service = Routes.class)
public final class Routes {
  /** Ends the path of a table's resource, as in {@code /api/table:000000000000:Music}. */
  private static final String OF_TABLE = ":(?<account>\\d{12}):(?<table>[\\w.-]{3,255})";

  @Reference MonitoringApi monitoring;
  @Reference StatusApi status;
  @Reference ActionApi actions;
  @Reference PluginApi plugins;
  @Reference RecoveryApi recovery;
  @Reference AccessApi access;
  @Reference ShellApi remote;

  /** Returns the routes. No request matches more than one. */
  List<Route> list(AccessPolicy policy, SessionApi session) {
    return List.of(
        get("/health/live", PROBE, health(HealthMonitor.LIVE, policy)),
        get("/health/ready", PROBE, health(HealthMonitor.READY, policy)),
        get("/metrics", SCRAPER, monitoring::sendMetrics),
        get("/|" + Assets.PATH.pattern(), VISITOR, request -> Assets.send(request.exchange())),
        get("/api/session", VISITOR, json(session::describe)),
        post("/api/sign-in", VISITOR, json(session::signIn)),
        post("/api/sign-out", SIGNED_IN, json(session::signOut)),
        post("/api/shell", REMOTE_SHELL, remote::run),
        get("/api/requests", READER, status.shared(status::requests)),
        get("/api/backends", READER, status.shared(status::backends)),
        get("/api/instances", READER, status.shared(status::instanceForms)),
        get("/api/tables", READER, status.shared(status::tables)),
        get("/api/swaps", READER, status.shared(status::swaps)),
        get("/api/jobs", READER, status.shared(status::jobs)),
        get("/api/snapshots", READER, status.shared(status::snapshots)),
        get("/api/poller", READER, status.shared(status::poller)),
        get("/api/health", READER, status.shared(status::health)),
        get("/api/metrics", READER, status.shared(status::metrics)),
        get("/api/servers", READER, status.shared(status::servers)),
        get("/api/migrations", READER, status.shared(status::migrations)),
        get("/api/archives", READER, status.shared(status::archivedTables)),
        get("/api/plugins", READER, json(status::plugins)),
        get("/api/backups:(?<text>.*)", READER, json(status::searchBackups)),
        get("/api/table" + OF_TABLE, READER, status.sharedOfTable(status::table)),
        get("/api/archives" + OF_TABLE, READER, status.sharedOfTable(status::archives)),
        get("/api/verifications" + OF_TABLE, READER, status.sharedOfTable(status::verifications)),
        // Whoever knows the URL of a function may be able to call it.
        get(
            "/api/triggers",
            SIGNED_IN,
            json(request -> status.triggers(policy.mayReadItems(request.exchange())))),
        // The plan quotes operators and triggers, and making it examines every database.
        get("/api/recovery", SIGNED_IN, status.shared(status::recoveryPlan)),
        // Policies can hold external IDs, and denials name tenants.
        get("/api/access", SIGNED_IN, status.shared(access::overview)),
        post("/api/access/explain", SIGNED_IN, access::explain),
        // An error can quote a request's values.
        get("/api/recent-requests", ITEM_READER, status.shared(status::recentRequests)),
        post("/api/items", ITEM_READER, actions.onItems(ItemRequest::select)),
        post("/api/items/open-stream", ITEM_READER, actions.onItems(ItemRequest::openStream)),
        post("/api/items/read-stream", ITEM_READER, actions.onItems(ItemRequest::readStream)),
        post("/api/items/execute", ITEM_EDITOR, actions.onItems(ItemRequest::execute)),
        post("/api/items/import", ITEM_EDITOR, actions.onItems(ItemRequest::importItems)),
        post("/api/items/open", ITEM_EDITOR, actions.onItems(ItemRequest::open)),
        post("/api/items/add", ITEM_EDITOR, actions.onItems(ItemRequest::add)),
        post("/api/items/replace", ITEM_EDITOR, actions.onItems(ItemRequest::replace)),
        post("/api/items/delete", ITEM_EDITOR, actions.onItems(ItemRequest::delete)),
        post("/api/items/create-table", ITEM_EDITOR, actions.onItems(ItemRequest::createTable)),
        post("/api/items/update-table", ITEM_EDITOR, actions.onItems(ItemRequest::updateTable)),
        post("/api/items/update-ttl", ITEM_EDITOR, actions.onItems(ItemRequest::updateTimeToLive)),
        post("/api/items/delete-table", ITEM_EDITOR, actions.onItems(ItemRequest::deleteTable)),
        post("/api/swaps/dry-run", TABLE_MOVER, actions.onSwaps(SwapRequest::dryRun)),
        post("/api/swaps/start", TABLE_MOVER, actions.onSwaps(SwapRequest::start)),
        post("/api/swaps/back", TABLE_MOVER, actions.onSwaps(SwapRequest::back)),
        post("/api/swaps/abort", ADMINISTRATOR, actions.onSwaps(SwapRequest::abort)),
        post("/api/swaps/finish", ADMINISTRATOR, actions.onSwaps(SwapRequest::finish)),
        post("/api/instances/add", ADMINISTRATOR, actions.onInstance("instance:add", "--no-wait")),
        post(
            "/api/instances/change",
            ADMINISTRATOR,
            actions.onInstance("instance:change", "--no-wait")),
        post(
            "/api/instances/remove",
            ADMINISTRATOR,
            actions.onInstance("instance:remove", "--no-wait")),
        post("/api/instances/test", ADMINISTRATOR, actions.onInstance("instance:test")),
        post("/api/poller/wake", ADMINISTRATOR, actions.run("poller:wake")),
        post("/api/dev/reset", ITEM_EDITOR, actions.run("dev:reset")),
        post("/api/plugins/upload", CODE_INSTALLER, json(plugins::beginUpload)),
        post("/api/plugins/upload/(?<upload>.*)", CODE_INSTALLER, json(plugins::append)),
        post("/api/plugins/inspect", CODE_INSTALLER, json(plugins::inspectUpload)),
        post("/api/plugins/install", CODE_INSTALLER, plugins.onUpload("backend:install")),
        post("/api/plugins/update", CODE_INSTALLER, plugins.onUpload("backend:update")),
        post("/api/plugins/uninstall", CODE_INSTALLER, plugins.onBundle("backend:uninstall")),
        post("/api/plugins/rollback", CODE_INSTALLER, plugins.onBundle("backend:rollback")),
        post("/api/plugins/start", ADMINISTRATOR, plugins.onBundle("backend:start")),
        post("/api/plugins/stop", ADMINISTRATOR, plugins.onBundle("backend:stop")),
        post("/api/plugins/lift", ADMINISTRATOR, json(plugins::liftQuarantine)),
        post("/api/recovery/backup:create", ADMINISTRATOR, recovery.startJob("backup:create")),
        post("/api/recovery/backup:restore", TABLE_MOVER, recovery.startJob("backup:restore")),
        post("/api/recovery/table:verify", ADMINISTRATOR, recovery.startJob("table:verify")),
        post("/api/recovery/backup:verify", ADMINISTRATOR, json(recovery::startVerification)),
        post("/api/recovery/snapshot:export", ADMINISTRATOR, recovery.startJob("snapshot:export")),
        post("/api/recovery/snapshot:close", ADMINISTRATOR, json(recovery::closeSnapshot)),
        post("/api/recovery/job:cancel", ADMINISTRATOR, json(recovery::cancelJob)));
  }

  private Handler health(String tag, AccessPolicy policy) {
    return request -> monitoring.sendHealth(request.exchange(), tag, policy);
  }
}
