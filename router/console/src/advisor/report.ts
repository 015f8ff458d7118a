/** The response of `advisor/report`. The report is the output of `stator advise --json`. */
export interface AdvisorResponse {
  report: Report;
  /** Why the report has no cost estimate. */
  priceError: string | null;
}

/** Findings and costs. Both lists are limited to the most important entries. */
export interface Report {
  fromMillis: number;
  toMillis: number;
  /** The factor for all measured rates. */
  scale: number;
  periodSeconds: number;
  caveats: string[];
  findingCounts: Record<Severity, number>;
  findings: Finding[];
  cost?: CostEstimate;
}

/** The severity of a finding. */
export type Severity = 'critical' | 'warning' | 'info';

/** The rule that produced a finding. */
export type FindingKind =
  'throttling' | 'over-capacity' | 'hot-key' | 'large-item' | 'scan-heavy' | 'unused-index';

/** Identifies a table in any account and region of the cluster. */
export interface TableName {
  account: string;
  region: string;
  table: string;
}

/** A problem of one table or index. */
export interface Finding extends TableName {
  kind: FindingKind;
  cause: string | null;
  severity: Severity;
  index: string | null;
  title: string;
  evidence: string;
  periodSeconds: number;
  advice: string;
  keysHidden: boolean;
  keys: { text: string; measure: string }[];
}

/** Three alternative totals, and the storage and PITR costs that each of them includes. */
export interface MonthlyCost {
  onDemand: number;
  autoScaled: number;
  provisionedForPeak: number;
  storage: number;
  pitr: number;
}

/** The mean usage and the cost of a table with its indexes. */
export interface TableCost extends TableName {
  infrequentAccess: boolean;
  readUnitsPerSecond: number;
  writeUnitsPerSecond: number;
  bytes: number | null;
  monthly: MonthlyCost;
}

/** The cost of the measured usage on DynamoDB. */
export interface CostEstimate {
  pricesDate: string;
  pricesRegion: string;
  currency: string;
  targetUtilizationPercent: number;
  assumptions: string[];
  monthly: MonthlyCost;
  tableCount: number;
  tables: TableCost[];
}

/** Returns the number of findings, including those that are not listed. */
export function findingCount({ findingCounts }: Report): number {
  return findingCounts.critical + findingCounts.warning + findingCounts.info;
}
