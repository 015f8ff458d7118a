package dev.stator.router.request.plan;

/** A plan that reads or writes items of one table, and consumes its capacity. */
public sealed interface DataPlan<R extends DataResult> extends Plan<R>, TableAccess
    permits GetPlan, RangePlan, WritePlan {}
