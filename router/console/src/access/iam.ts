// The IAM API. The router converts its XML to JSON, in which every value is a string.
import { call } from '../api/client';
import { href } from '../app/router';
import { parseJson, printJson } from '../items/json/json';
import type { Step } from '../tables/change/step';

/** The kinds of entity, by the word that IAM's operations use. `id` is the word in URLs. */
export const KINDS = {
  User: { id: 'users', plural: 'Users', noun: 'user' },
  Group: { id: 'groups', plural: 'Groups', noun: 'group' },
  Role: { id: 'roles', plural: 'Roles', noun: 'role' },
  Policy: { id: 'policies', plural: 'Policies', noun: 'policy' },
} as const;

export type Kind = keyof typeof KINDS;

export const ALL_KINDS = Object.keys(KINDS) as Kind[];

/** A user, group or role, which can have policies. */
export interface Holder {
  kind: Exclude<Kind, 'Policy'>;
  name: string;
}

/** A user, group, role or managed policy. */
export interface Entity extends Partial<Record<`${Kind}Name`, string>> {
  Arn: string;
  CreateDate: string;
  Description?: string;
  AssumeRolePolicyDocument?: string;
  MaxSessionDuration?: string;
  DefaultVersionId?: string;
  AttachmentCount?: string;
}

export interface AccessKey {
  AccessKeyId: string;
  Status: 'Active' | 'Inactive';
  CreateDate: string;
}

export interface AttachedPolicy {
  PolicyName: string;
  PolicyArn: string;
}

export interface PolicyVersion {
  VersionId: string;
  IsDefaultVersion: 'true' | 'false';
  CreateDate: string;
}

type Parameters = Readonly<Record<string, string | undefined>>;

/** Runs an IAM operation as the console's user. */
export function iam<T>(operation: string, parameters: Parameters, signal?: AbortSignal): Promise<T> {
  return call(`aws/iam/${operation}`, parameters, signal);
}

/** Returns the list `member` from all pages of an operation. IAM's quotas bound its length. */
export async function listAll<T>(
  operation: string,
  member: string,
  parameters: Parameters,
  signal?: AbortSignal,
): Promise<T[]> {
  const all: T[] = [];
  let Marker: string | undefined;
  do {
    const page: Record<string, unknown> = await iam(
      operation,
      { ...parameters, Marker, MaxItems: '200' },
      signal,
    );
    const members = page[member];
    if (Array.isArray(members)) all.push(...(members as T[]));
    Marker = page.IsTruncated === 'true' ? String(page.Marker) : undefined;
  } while (Marker !== undefined);
  return all;
}

/** Returns all entities of a kind. */
export function listEntities(kind: Kind, signal?: AbortSignal): Promise<Entity[]> {
  return listAll(`List${KINDS[kind].plural}`, KINDS[kind].plural, {}, signal);
}

/** Returns an IAM request as a step of a change. */
export function iamStep(label: string, operation: string, request: Parameters): Step {
  return { label, service: 'iam', operation, request };
}

/** Returns the parameter that names an entity. `reference` is the ARN of a policy, and otherwise the name. */
export function naming(kind: Kind, reference: string): Parameters {
  return { [kind === 'Policy' ? 'PolicyArn' : `${kind}Name`]: reference };
}

/** Returns an entity's name. */
export function nameOf(kind: Kind, entity: Entity): string {
  return entity[`${kind}Name`] ?? '';
}

/** The link to an entity's page. `reference` is as in {@link naming}. */
export function entityHref(kind: Kind, reference: string): string {
  return href(['access', KINDS[kind].id, reference]);
}

/** Whether a policy is one of the read-only policies that every cluster has. */
export function isBuiltIn(policyArn: string): boolean {
  return policyArn.startsWith('arn:aws:iam::aws:');
}

/** Returns a policy as the router stores it, which is the form that `ExpectedDocument` needs. */
export function storedText(encoded: string): string {
  return decodeURIComponent(encoded);
}

/** Indents a policy, which IAM returns percent-encoded and without whitespace. */
export function documentText(encoded: string): string {
  return printJson(parseJson(storedText(encoded)));
}
