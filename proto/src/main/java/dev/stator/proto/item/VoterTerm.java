package dev.stator.proto.item;

/**
 * The Raft term of a partition's replica, which the caller read after its request had arrived. It
 * saves the leader from asking that voter.
 */
public record VoterTerm(String nodeId, long term) {}
