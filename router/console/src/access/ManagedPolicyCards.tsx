import type { JSX } from 'preact';
import { useQuery } from '../api/useQuery';
import type { Query } from '../api/useQuery';
import { DialogButton } from '../tables/change/DialogButton';
import { Alert, Badge, Card, CodeBlock, Dialog, QueryView } from '../ui';
import type { Column } from '../ui';
import { CREATED, EntityLink, ListCard, StepButton } from './controls';
import { EditPolicyDialog } from './EditPolicyDialog';
import {
  documentText,
  type Entity,
  type Holder,
  iam,
  iamStep,
  isBuiltIn,
  type PolicyVersion,
  storedText,
} from './iam';
import { deleteVersionStep, listHolders, listVersions } from './relations';

const VERSIONS_MAX = 5;

const VERSION_COLUMNS: Column<PolicyVersion>[] = [
  {
    id: 'version',
    header: 'Version',
    cell: (version) => (
      <>
        {version.VersionId} {version.IsDefaultVersion === 'true' && <Badge tone="success">In effect</Badge>}
      </>
    ),
  },
  CREATED,
];

const HOLDER_COLUMNS: Column<Holder>[] = [
  { id: 'name', header: 'Name', cell: (holder) => <EntityLink {...holder} /> },
  { id: 'kind', header: 'Type', cell: (holder) => holder.kind },
];

/** A managed policy's document, versions and attachments. */
export function ManagedPolicyCards({ policy, reload }: { policy: Entity; reload: () => void }): JSX.Element {
  const PolicyArn = policy.Arn;
  const editable = !isBuiltIn(PolicyArn);
  const document = useDocument(PolicyArn, policy.DefaultVersionId ?? '');
  const versions = useQuery((signal) => listVersions(PolicyArn, signal), [PolicyArn], { enabled: editable });
  const holders = useQuery((signal) => listHolders(PolicyArn, signal), [PolicyArn]);
  const onClosed = () => {
    reload();
    versions.reload();
  };
  const edit = editable && (
    <DialogButton
      small
      label="Edit"
      subject="policy"
      disabled={document.data === undefined}
      onClosed={onClosed}
    >
      {(close) => (
        <EditDialog
          policy={policy}
          encoded={document.data ?? ''}
          onConflict={versions.reload}
          versions={versions.data ?? []}
          onClose={close}
        />
      )}
    </DialogButton>
  );
  const versionActions = (version: PolicyVersion) => {
    const { VersionId } = version;
    const use = iamStep(`Use version ${VersionId}`, 'SetDefaultPolicyVersion', {
      PolicyArn,
      VersionId,
      ExpectedDocument: storedText(document.data ?? ''),
    });
    return (
      version.IsDefaultVersion === 'false' && (
        <>
          <DialogButton small label="View" subject={VersionId}>
            {(close) => <VersionDialog arn={PolicyArn} version={VersionId} onClose={close} />}
          </DialogButton>
          <StepButton
            label="Use"
            subject={VersionId}
            danger={false}
            step={use}
            success={`Version ${VersionId} is in effect.`}
            onClosed={onClosed}
          >
            It applies at once to everyone who has this policy.
          </StepButton>
          <StepButton
            label="Delete"
            subject={VersionId}
            step={deleteVersionStep(PolicyArn, version)}
            success={`Deleted version ${VersionId}.`}
            onClosed={onClosed}
          >
            This cannot be undone.
          </StepButton>
        </>
      )
    );
  };
  return (
    <>
      <Card title="Policy" actions={edit}>
        <QueryView query={document}>
          {(text) => <CodeBlock label="Current policy" text={documentText(text)} />}
        </QueryView>
      </Card>
      {editable && (
        <ListCard
          title="Versions"
          query={versions}
          rowKey={(version) => version.VersionId}
          columns={VERSION_COLUMNS}
          rowActions={versionActions}
        />
      )}
      <ListCard
        title="Attached to"
        query={holders}
        rowKey={({ kind, name }) => `${kind} ${name}`}
        columns={HOLDER_COLUMNS}
      />
    </>
  );
}

async function readDocument(
  PolicyArn: string,
  VersionId: string | undefined,
  signal?: AbortSignal,
): Promise<string> {
  type Reply = { PolicyVersion: { Document: string } };
  return (await iam<Reply>('GetPolicyVersion', { PolicyArn, VersionId }, signal)).PolicyVersion.Document;
}

function useDocument(arn: string, version: string): Query<string> {
  return useQuery((signal) => readDocument(arn, version, signal), [arn, version]);
}

function VersionDialog({
  arn,
  version,
  onClose,
}: {
  arn: string;
  version: string;
  onClose: () => void;
}): JSX.Element {
  const query = useDocument(arn, version);
  return (
    <Dialog wide title={`Version ${version}`} onClose={onClose}>
      <QueryView query={query}>
        {(text) => <CodeBlock label={`Version ${version}`} text={documentText(text)} />}
      </QueryView>
    </Dialog>
  );
}

interface EditProps {
  policy: Entity;
  encoded: string;
  /** Reloads `versions`. */
  onConflict: () => void;
  versions: PolicyVersion[];
  onClose: () => void;
}

function EditDialog({ policy, encoded, versions, onConflict, onClose }: EditProps): JSX.Element {
  const PolicyArn = policy.Arn;
  const oldest =
    versions.length >= VERSIONS_MAX
      ? versions.findLast((each) => each.IsDefaultVersion === 'false')
      : undefined;
  const request = { PolicyArn, SetAsDefault: 'true', DeleteVersionId: oldest?.VersionId };
  const step = iamStep('Save the new version', 'CreatePolicyVersion', request);
  const read = async () => {
    onConflict();
    const { Policy } = await iam<{ Policy: Entity }>('GetPolicy', { PolicyArn });
    return readDocument(PolicyArn, Policy.DefaultVersionId);
  };
  return (
    <EditPolicyDialog
      title={`Edit policy ${policy.PolicyName ?? ''}`}
      encoded={encoded}
      read={read}
      success="The new version is in effect."
      step={step}
      onClose={onClose}
    >
      <p class="muted">
        Saving creates a new version, which applies at once to everyone who has this policy.
      </p>
      {oldest && (
        <Alert tone="warning">
          A policy can have {VERSIONS_MAX} versions, so saving deletes version {oldest.VersionId}.
        </Alert>
      )}
    </EditPolicyDialog>
  );
}
