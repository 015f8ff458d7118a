package dev.stator.replication;

import dev.stator.runtime.admission.Priority;
import java.util.function.BooleanSupplier;

/**
 * How a client's command waits for its log entry.
 *
 * @param tenant what shares the log fairly with others, usually a table
 * @param bytes about how many bytes applying the command reads and writes
 * @param abandoned whether to drop the command instead of appending it; must not block
 */
public record ProposalOptions(
    Object tenant, Priority priority, long bytes, BooleanSupplier abandoned) {}
