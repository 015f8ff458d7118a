import { autoscaling, isApiError } from '../../api/client';
import { useQuery } from '../../api/useQuery';
import type { Query } from '../../api/useQuery';
import type { TableDescription } from '../types';
import { resourceId } from './scaling';
import type { PolicyConfiguration, ScalingTarget } from './scaling';

const POLL_MILLIS = 15_000;
const NAMESPACE = { ServiceNamespace: 'dynamodb' };

interface Dimension {
  ResourceId: string;
  ScalableDimension: string;
}

interface Target extends Dimension {
  MinCapacity: number;
  MaxCapacity: number;
}

interface Policy extends Dimension {
  PolicyName: string;
  TargetTrackingScalingPolicyConfiguration: PolicyConfiguration;
}

/** A change of capacity that auto scaling made. The time is in seconds since 1970. */
export interface ScalingActivity extends Dimension {
  ActivityId: string;
  StartTime: number;
  Description: string;
  Cause: string;
  StatusCode: string;
}

/** Loads the auto scaling targets of a table and its global indexes. */
export function useScalingTargets(table: TableDescription): Query<ScalingTarget[]> {
  const ids = resourceIds(table);
  return useQuery((signal) => loadTargets(ids, signal), [ids.join()], {
    pollMillis: POLL_MILLIS,
    keepPrevious: true,
  });
}

/** Reads the targets once. A user who may not see them gets none, and can still change the capacity. */
export async function readScalingTargets(table: TableDescription): Promise<ScalingTarget[]> {
  try {
    return await loadTargets(resourceIds(table));
  } catch (error) {
    if (isApiError(error, 'AccessDeniedException')) return [];
    throw error;
  }
}

function resourceIds(table: TableDescription): string[] {
  const indexes = (table.GlobalSecondaryIndexes ?? []).map((index) => index.IndexName);
  return [undefined, ...indexes].map((index) => resourceId({ table: table.TableName, index }));
}

/** Loads the latest activities of the resources that have targets, newest first. */
export function useScalingActivities(targets: readonly ScalingTarget[]): Query<ScalingActivity[]> {
  const ids = [...new Set(targets.map((target) => target.resourceId))];
  const load = async (signal: AbortSignal) => {
    type Reply = { ScalingActivities: ScalingActivity[] };
    const replies = await describeEach<Reply>('DescribeScalingActivities', ids, signal);
    return replies.flatMap((reply) => reply.ScalingActivities).sort((a, b) => b.StartTime - a.StartTime);
  };
  return useQuery(load, [JSON.stringify(targets)], {
    pollMillis: (data) => (data?.some((each) => each.StatusCode === 'InProgress') ? 2000 : POLL_MILLIS),
    keepPrevious: true,
  });
}

/** A table and its 20 indexes have at most 42 targets, which fit in one page. */
async function loadTargets(ids: string[], signal?: AbortSignal): Promise<ScalingTarget[]> {
  const request = { ...NAMESPACE, ResourceIds: ids };
  const reply = await autoscaling<{ ScalableTargets: Target[] }>('DescribeScalableTargets', request, signal);
  const scaled = [...new Set(reply.ScalableTargets.map((target) => target.ResourceId))];
  const replies = await describeEach<{ ScalingPolicies: Policy[] }>(
    'DescribeScalingPolicies',
    scaled,
    signal,
  );
  const policies = replies.flatMap((each) => each.ScalingPolicies);
  return reply.ScalableTargets.map((target) => {
    const policy = policies.find(
      (each) => each.ResourceId === target.ResourceId && each.ScalableDimension === target.ScalableDimension,
    );
    return {
      resourceId: target.ResourceId,
      access: target.ScalableDimension.endsWith(':ReadCapacityUnits') ? 'Read' : 'Write',
      min: target.MinCapacity,
      max: target.MaxCapacity,
      policy: policy && {
        name: policy.PolicyName,
        configuration: policy.TargetTrackingScalingPolicyConfiguration,
      },
    };
  });
}

function describeEach<T>(operation: string, ids: string[], signal?: AbortSignal): Promise<T[]> {
  return Promise.all(
    ids.map((ResourceId) => autoscaling<T>(operation, { ...NAMESPACE, ResourceId }, signal)),
  );
}
