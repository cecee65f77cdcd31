package io.stillpoint.triggers;

import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.util.List;
import java.util.Map;

/**
 * What the triggers of one server share.
 *
 * @param calls the threads that wait for functions
 * @param memory limits the events that are held at a time
 * @param lastSaved by trigger, the last checkpoint that this server has saved since it started
 */
record TriggerContext(
    FeatureHost host,
    TriggerCatalog catalog,
    FunctionTransport transport,
    DeadLetters deadLetters,
    WriteSignals signals,
    CallTickets tickets,
    Scheduler calls,
    MemoryBudget memory,
    Map<String, List<ShardState>> lastSaved) {}
