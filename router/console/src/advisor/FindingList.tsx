import type { JSX } from 'preact';
import { href } from '../app/router';
import { tableHref } from '../tables/links';
import { Badge, Card, Empty, LinkButton } from '../ui';
import { formatDuration, formatNumber } from '../ui/format';
import { findingCount } from './report';
import type { Finding, Report } from './report';
import { qualifiedName, TableLink, useIsServed } from './TableLink';

const SEVERITIES = {
  critical: { label: 'Critical', tone: 'danger' },
  warning: { label: 'Warning', tone: 'warning' },
  info: { label: 'Info', tone: 'info' },
} as const;

/** The findings of a report, most important first. */
export function FindingList({ report }: { report: Report }): JSX.Element {
  const { findings } = report;
  if (findings.length === 0) {
    return (
      <Card>
        <Empty title="No findings">
          The advisor looks for throttling, peaks above capacity, hot keys, items near the size limit, heavy
          scans and unused indexes. Findings appear a few seconds after the requests that cause them.
        </Empty>
      </Card>
    );
  }
  return (
    <>
      {findings.map((finding) => (
        <FindingCard
          key={JSON.stringify([qualifiedName(finding), finding.index, finding.kind, finding.cause])}
          finding={finding}
        />
      ))}
      {findingCount(report) > findings.length && (
        <p class="muted">
          These are the {formatNumber(findings.length)} most important of {formatNumber(findingCount(report))}{' '}
          findings. Choose a table to see its findings.
        </p>
      )}
    </>
  );
}

function FindingCard({ finding }: { finding: Finding }): JSX.Element {
  const { label, tone } = SEVERITIES[finding.severity];
  const next = useIsServed(finding) ? nextStep(finding) : undefined;
  return (
    <article class={`advisor-finding advisor-${finding.severity}`}>
      <div class="row">
        <Badge tone={tone}>{label}</Badge>
        <h2>{finding.title}</h2>
        <span>
          <TableLink name={finding} />
          {finding.index !== null && `, index ${finding.index}`}
        </span>
        <span class="spacer" />
        <span class="muted small">Over {formatDuration(finding.periodSeconds * 1000)}</span>
      </div>
      <p>{finding.evidence}</p>
      {finding.keys.length > 0 && (
        <ul class="advisor-keys" aria-label="Keys">
          {finding.keys.map((key, rank) => (
            <li key={rank}>
              <code>{key.text}</code> <span class="muted small">{key.measure}</span>
            </li>
          ))}
        </ul>
      )}
      {finding.keysHidden && (
        <p class="muted">
          The keys are hidden, because you do not have the permission <code>stator:ViewKeys</code>.
        </p>
      )}
      <div class="advisor-action">
        <p>
          <strong>What to do:</strong> {finding.advice}
        </p>
        {next && (
          <LinkButton small href={next.href}>
            {next.label}
          </LinkButton>
        )}
      </div>
    </article>
  );
}

/** Returns the page on which the user can examine or fix a finding. */
function nextStep({ kind, cause, table }: Finding): { label: string; href: string } | undefined {
  switch (kind) {
    case 'throttling':
      if (cause === 'provisioned' || cause === 'on-demand-maximum')
        return { label: 'Capacity', href: tableHref(table, 'capacity') };
      return cause === 'key-range'
        ? { label: 'Heat map', href: href('/heat', { table, metric: 'throttled' }) }
        : { label: 'Cluster', href: href('/cluster') };
    case 'over-capacity':
      return { label: 'Capacity', href: tableHref(table, 'capacity') };
    case 'hot-key':
      return { label: 'Heat map', href: href('/heat', { table }) };
    case 'scan-heavy':
    case 'unused-index':
      return { label: 'Indexes', href: tableHref(table, 'indexes') };
    case 'large-item':
      return undefined;
  }
}
