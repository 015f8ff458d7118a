import type { IoFaultKind, LabStatus, Target } from './types';

/** The name, effect and parameters of each disk and link fault. */
export const IO_FAULTS: Record<IoFaultKind, { label: string; effect: string; link: boolean; slow: boolean }> =
  {
    'stall-disk': {
      label: 'Stalled disk',
      effect: 'No fsync of a Raft log returns. Reads still work.',
      link: false,
      slow: false,
    },
    'slow-disk': {
      label: 'Slow disk',
      effect: 'Each fsync of a Raft log takes longer.',
      link: false,
      slow: true,
    },
    'cut-link': {
      label: 'Cut link',
      effect: 'Connections between the servers close, and new ones time out.',
      link: true,
      slow: false,
    },
    'slow-link': {
      label: 'Slow link',
      effect: 'The servers reconnect, and each round trip takes longer.',
      link: true,
      slow: true,
    },
  };

/** The possible targets of a fault. Routers have no disk, and the console's router is never isolated. */
export function ioTargets(
  status: LabStatus,
  kind: IoFaultKind,
): { value: string; label: string; target: Target }[] {
  return [
    ...status.topology.processes
      .filter(({ id, role }) => id !== status.router && (IO_FAULTS[kind].link || role !== 'router'))
      .map(({ id, name }) => ({ value: id, label: name, target: { process: id } })),
    ...status.zones.map((zone) => ({ value: zone, label: `Zone ${zone}`, target: { zone } })),
  ];
}
