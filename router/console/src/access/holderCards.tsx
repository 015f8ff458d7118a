// The cards for the policies and memberships of a user, group or role.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { isApiError } from '../api/client';
import { useQuery } from '../api/useQuery';
import { useSession } from '../app/session';
import { ChangeDialog } from '../tables/change/ChangeDialog';
import { DialogButton } from '../tables/change/DialogButton';
import type { Step } from '../tables/change/step';
import { Card, CodeBlock, Dialog, QueryView, Select, TextField } from '../ui';
import { EntityLink, IamNameField, ListCard, StepButton, useSuggestions } from './controls';
import { EditPolicyDialog } from './EditPolicyDialog';
import {
  documentText,
  type Entity,
  type Holder,
  iam,
  iamStep,
  isBuiltIn,
  KINDS,
  nameOf,
  naming,
} from './iam';
import { PolicyDialog, policyTemplate } from './PolicyDialog';
import {
  deleteInlineStep,
  detachStep,
  listAttached,
  listInline,
  listMemberships,
  membershipStep,
} from './relations';

interface HolderProps {
  holder: Holder;
}

interface DialogProps extends HolderProps {
  onClose: () => void;
}

const LOSES_POLICY = "The policy's Allow and Deny statements stop applying at once.";

/** The attached managed policies. */
export function AttachedCard({ holder }: HolderProps): JSX.Element {
  const query = useQuery((signal) => listAttached(holder, signal), [holder.kind, holder.name]);
  return (
    <ListCard
      title="Attached policies"
      query={query}
      rowKey={(policy) => policy.PolicyArn}
      columns={[
        {
          id: 'name',
          header: 'Name',
          cell: (policy) => <EntityLink kind="Policy" name={policy.PolicyName} arn={policy.PolicyArn} />,
        },
      ]}
      rowActions={(policy) => (
        <StepButton
          label="Detach"
          subject={policy.PolicyName}
          step={detachStep(holder, policy)}
          success="Detached the policy."
          onClosed={query.reload}
        >
          {LOSES_POLICY}
        </StepButton>
      )}
      actions={
        <DialogButton small icon="plus" label="Attach policy" onClosed={query.reload}>
          {(close) => <AttachDialog holder={holder} onClose={close} />}
        </DialogButton>
      }
    />
  );
}

function AttachDialog({ holder: { kind, name }, onClose }: DialogProps): JSX.Element {
  const [arn, setArn] = useState('');
  const options = useSuggestions('Policy').map((policy) => ({
    value: policy.Arn,
    label: nameOf('Policy', policy) + (isBuiltIn(policy.Arn) ? ' (built-in)' : ''),
  }));
  const request = { ...naming(kind, name), PolicyArn: arn.trim() };
  return (
    <ChangeDialog
      title={`Attach a policy to ${name}`}
      submitLabel="Attach"
      success="Attached the policy."
      steps={() => [iamStep('Attach the policy', `Attach${kind}Policy`, request)]}
      onClose={onClose}
    >
      {options.length > 0 ? (
        <Select
          required
          label="Policy"
          value={arn}
          options={[{ value: '', label: 'Choose a policy' }, ...options]}
          onChange={setArn}
        />
      ) : (
        <TextField required mono label="Policy ARN" value={arn} onChange={setArn} />
      )}
    </ChangeDialog>
  );
}

/** The inline policies. */
export function InlineCard({ holder }: HolderProps): JSX.Element {
  const query = useQuery((signal) => listInline(holder, signal), [holder.kind, holder.name]);
  return (
    <ListCard
      title="Inline policies"
      query={query}
      rowKey={(name) => name}
      columns={[{ id: 'name', header: 'Name', cell: (name) => <span class="tables-text">{name}</span> }]}
      rowActions={(name) => (
        <>
          <DialogButton small label="Edit" subject={name} onClosed={query.reload}>
            {(close) => <EditInlineDialog holder={holder} policy={name} onClose={close} />}
          </DialogButton>
          <StepButton
            label="Delete"
            subject={name}
            step={deleteInlineStep(holder, name)}
            success="Deleted the policy."
            onClosed={query.reload}
          >
            {LOSES_POLICY} This cannot be undone.
          </StepButton>
        </>
      )}
      actions={
        <DialogButton small icon="plus" label="Add inline policy" onClosed={query.reload}>
          {(close) => <AddInlineDialog holder={holder} taken={query.data ?? []} onClose={close} />}
        </DialogButton>
      }
    />
  );
}

function putInline({ kind, name }: Holder, PolicyName: string, more: Record<string, string> = {}): Step {
  return iamStep('Save the policy', `Put${kind}Policy`, { ...naming(kind, name), PolicyName, ...more });
}

function AddInlineDialog({ holder, taken, onClose }: DialogProps & { taken: string[] }): JSX.Element {
  const { account, region } = useSession();
  const [name, setName] = useState('');
  const exists = taken.some((other) => other.toLowerCase() === name.toLowerCase());
  return (
    <PolicyDialog
      title={`Add a policy to ${holder.name}`}
      initial={policyTemplate(account, region)}
      success={`Saved the policy ${name}.`}
      steps={(PolicyDocument) => [putInline(holder, name, { PolicyDocument, ExpectedDocument: '' })]}
      onClose={onClose}
    >
      <IamNameField
        label="Policy name"
        value={name}
        error={exists && 'An inline policy has this name.'}
        onChange={setName}
      />
    </PolicyDialog>
  );
}

function EditInlineDialog({ holder, policy, onClose }: DialogProps & { policy: string }): JSX.Element {
  const title = `Edit policy ${policy}`;
  const read = async (signal?: AbortSignal) => {
    const request = { ...naming(holder.kind, holder.name), PolicyName: policy };
    return (await iam<{ PolicyDocument: string }>(`Get${holder.kind}Policy`, request, signal)).PolicyDocument;
  };
  const readIfPresent = () =>
    read().catch((error: unknown) => {
      if (isApiError(error, 'NoSuchEntity')) return undefined;
      throw error;
    });
  const query = useQuery(read, [holder.kind, holder.name, policy]);
  return query.data === undefined ? (
    <Dialog wide title={title} onClose={onClose}>
      <QueryView query={query}>{() => null}</QueryView>
    </Dialog>
  ) : (
    <EditPolicyDialog
      title={title}
      encoded={query.data}
      read={readIfPresent}
      success={`Saved the policy ${policy}.`}
      step={putInline(holder, policy)}
      onClose={onClose}
    />
  );
}

/** A user's groups, or a group's users. */
export function MembershipsCard({ holder }: HolderProps): JSX.Element {
  const other = holder.kind === 'User' ? 'Group' : 'User';
  const query = useQuery((signal) => listMemberships(holder, signal), [holder.kind, holder.name]);
  return (
    <ListCard
      title={KINDS[other].plural}
      description="A group's policies apply to all of its users."
      query={query}
      rowKey={(name) => name}
      columns={[{ id: 'name', header: 'Name', cell: (name) => <EntityLink kind={other} name={name} /> }]}
      rowActions={(name) => (
        <StepButton
          label="Remove"
          subject={name}
          step={membershipStep('remove', holder, name)}
          success="Removed the user from the group."
          onClosed={query.reload}
        >
          The group's policies stop applying to the user at once.
        </StepButton>
      )}
      actions={
        <DialogButton
          small
          icon="plus"
          label={other === 'Group' ? 'Add to group' : 'Add user'}
          onClosed={query.reload}
        >
          {(close) => <AddMembershipDialog holder={holder} other={other} onClose={close} />}
        </DialogButton>
      }
    />
  );
}

function AddMembershipDialog({
  holder,
  other,
  onClose,
}: DialogProps & { other: 'User' | 'Group' }): JSX.Element {
  const [name, setName] = useState('');
  const suggestions = useSuggestions(other).map((entity) => nameOf(other, entity));
  return (
    <ChangeDialog
      title={other === 'Group' ? `Add ${holder.name} to a group` : `Add a user to ${holder.name}`}
      submitLabel="Add"
      success="Added the user to the group."
      steps={() => [membershipStep('add', holder, name.trim())]}
      onClose={onClose}
    >
      <TextField required label={`${other} name`} suggestions={suggestions} value={name} onChange={setName} />
    </ChangeDialog>
  );
}

/** A role's trust policy. */
export function TrustCard({ role, reload }: { role: Entity; reload: () => void }): JSX.Element {
  const { RoleName, AssumeRolePolicyDocument: encoded = '{}' } = role;
  const read = async () =>
    (await iam<{ Role: Entity }>('GetRole', { RoleName })).Role.AssumeRolePolicyDocument;
  const edit = (
    <DialogButton small label="Edit" subject="trust policy" onClosed={reload}>
      {(close) => (
        <EditPolicyDialog
          trust
          title="Edit trust policy"
          encoded={encoded}
          read={read}
          success="Saved the trust policy."
          step={iamStep('Save the policy', 'UpdateAssumeRolePolicy', { RoleName })}
          onClose={close}
        />
      )}
    </DialogButton>
  );
  return (
    <Card title="Trust policy" description="Who may assume the role." actions={edit}>
      <CodeBlock label="Current trust policy" text={documentText(encoded)} />
    </Card>
  );
}
