package dev.stator.replication.lease;

/**
 * A leader's request to restart its lease without a log entry. See {@link LeaseRule}.
 *
 * @param term in which the leader serves
 * @param entry the header of the leader's latest applied entry
 */
public record LeaseExtension(long term, LeaseStamp entry) {}
