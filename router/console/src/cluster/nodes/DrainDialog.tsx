import type { JSX } from 'preact';
import { plural } from '../../ui/format';
import { JobDialog } from '../jobs/JobDialog';
import type { StorageNode } from '../types';

/** Drains a node, or undoes the drain if it is draining. */
export function DrainDialog({ node, onClose }: { node: StorageNode; onClose: () => void }): JSX.Element {
  const shared = { request: { node: node.id }, onClose };
  if (node.draining) {
    return (
      <JobDialog {...shared} title={`Undo the drain of ${node.id}`} action="undrain" submitLabel="Undo drain">
        <p>
          This cancels a running drain and lets {node.id} receive replicas again. Replicas that have moved
          stay where they are until you or the balancer move them.
        </p>
      </JobDialog>
    );
  }
  return (
    <JobDialog {...shared} title={`Drain ${node.id}`} action="drain" submitLabel="Drain" danger>
      <p>
        This moves {plural(node.replicas, 'replica')} from {node.id} to other nodes, so that no partition
        depends on it. Requests are served throughout. The node receives no replicas until you undo the drain.
      </p>
      {node.state === 'DOWN' && <p>The node is down, so its replicas are rebuilt from the surviving ones.</p>}
    </JobDialog>
  );
}
