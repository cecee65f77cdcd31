package io.stillpoint.triggers;

import io.stillpoint.engine.deployment.RecordSigner;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.protocol.memory.MemoryBudget;

/**
 * What the triggers of one server share.
 *
 * @param calls the threads that wait for functions
 * @param memory limits the events that are held at a time
 */
record TriggerContext(
    FeatureHost host,
    RecordSigner signer,
    FunctionTransport transport,
    DeadLetters deadLetters,
    WriteSignals signals,
    Scheduler calls,
    MemoryBudget memory) {}
