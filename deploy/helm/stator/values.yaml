# docs/operate/deploy/kubernetes.md describes installation and operation.

# How storage nodes are assigned to Stator's availability zones:
#   zones  Each entry of "zones" is a value of the node label "zoneLabel".
#   hosts  For nodes without zone labels. Every storage node gets its own machine, and the zones are a, b and c.
#   none   The zones are a, b and c, and pods may share a machine. For trials: it does not survive the loss of a machine.
placement: zones
# At least three, such as [eu-west-1a, eu-west-1b, eu-west-1c]. Required with "placement: zones".
zones: []
zoneLabel: topology.kubernetes.io/zone

# These four cannot change after the installation, because addresses and tables are stored under them. A hook checks that.
fullnameOverride: ""
clusterDomain: cluster.local
region: us-east-1
account: "000000000000"

# A PriorityClass above that of your applications, for all pods. Preemption can ignore the disruption budgets.
priorityClassName: ""

# How long the cluster's DNS caches an answer; CoreDNS usually does for 30 seconds. A member or storage node is not ready
# sooner after its start, so that every process knows its new address before a rollout or drain stops the next one.
dnsCacheSeconds: 30

image:
  repository: stator
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

security:
  # TLS, authentication, encryption at rest and the audit log. It cannot change after the installation.
  enabled: true
  # Create the Secrets NAME-ca, NAME-control-plane, NAME-storage-node, NAME-router, NAME-admin and NAME-monitor unless
  # they exist, and renew their certificates. With false, you supply all but the first.
  generate: true
  # More names and addresses for the routers' certificate. The Service's names and the Ingress's hosts are included.
  hosts: []
  # Other names for supplied Secrets.
  secrets:
    controlPlane: ""
    storage: ""
    router: ""
    admin: ""
    monitor: ""
  # If the supplied Secrets hold only certificates, as cert-manager's do: a Secret with master.key, admin.bootstrap
  # and credentials. Each pod gets only the files of its role.
  keysSecret: ""
  # Lets pods assume roles with their service account tokens; see docs/operate/security/web-identity.md.
  webIdentity:
    # The "issuer" in the output of "kubectl get --raw /.well-known/openid-configuration". Default: off.
    issuer: ""
    # The audience of the pods' tokens.
    audience: stator

# Stores backups and the files of exports, imports and bulk puts; see docs/operate/backup/object-store.md. Set either url or volumeClaim.
objectStore:
  # s3://BUCKET/PREFIX
  url: ""
  # Default: Amazon S3.
  endpoint: ""
  # Default: us-east-1.
  region: ""
  # Credentials without a Secret: web-identity (IAM roles for service accounts), container (EKS Pod Identity) or instance.
  credentials: ""
  # A Secret whose key "credentials" is an AWS credentials file.
  credentialsSecret: ""
  # A ConfigMap whose key "ca.crt" has the endpoint's certificate authorities.
  caConfigMap: ""
  # An existing ReadWriteMany PersistentVolumeClaim to use as a directory. It must be writable by UID 10001, because
  # Kubernetes usually does not apply fsGroup to shared volumes.
  volumeClaim: ""
  # The buckets that exports, imports and bulk puts may use. * matches any text.
  buckets: ["*"]

# Settings of all three roles, by their names in docs/reference/configuration.md. Each role also has its own "settings".
settings:
  log: json
  audit-log: "-"

# controlPlane, storage, router and admin also accept: cpuLimit, nodeSelector, tolerations, priorityClassName,
# podAnnotations, podLabels, env, volumes, volumeMounts, and:
#   initContainers, sidecars  More containers for the role's pods. Hooks and "helm test" do not get those of admin.
#   serviceAccount:           Default: the namespace's default account, without its token.
#     create: true            Create the account NAME-control-plane, NAME-storage-node, NAME-router or NAME-admin.
#     name: ""                Another name for it, or the name of an existing account.
#     annotations: {}         For a created account, such as eks.amazonaws.com/role-arn.
#     automountToken: false   Mount the account's Kubernetes token, which Vault Agent needs.

# Always three members.
controlPlane:
  # A member whose volume was lost rejoins by itself. With an image before 0.5.0, set this for that recovery only.
  rejoin: false
  # Members with empty volumes wait for "stator metadata restore" instead of forming a new cluster. It must be false
  # for the first installation.
  awaitRestore: false
  # The container's memory request and limit. A server uses three quarters of it, and leaves the rest to the page cache.
  memory: 1Gi
  # The container's CPU request. A server measures its load and its budget for backups against it.
  cpu: 250m
  volume:
    size: 10Gi
    # Default: the cluster's default class. It must have "volumeBindingMode: WaitForFirstConsumer".
    storageClass: ""
  settings: {}

storage:
  nodesPerZone: 1
  memory: 4Gi
  cpu: 1
  volume:
    size: 100Gi
    storageClass: ""
  settings: {}

router:
  replicasPerZone: 1
  memory: 2Gi
  cpu: 1
  # How long a terminating router keeps serving, while load balancers stop sending to it.
  shutdownDelaySeconds: 10
  # Serve the API over HTTP, behind a proxy that terminates TLS. Signatures are still verified.
  plainHttp: false
  # A kubernetes.io/tls Secret that the API presents instead of the cluster's own certificate.
  apiCertificateSecret: ""
  # HOST[:PORT] that DescribeEndpoints returns. Default: the Service.
  advertisedEndpoint: ""
  settings: {}
  service:
    type: ClusterIP
    port: 8000
    annotations: {}
    # Local keeps the client's address, for network policies, aws:SourceIp and the audit log.
    externalTrafficPolicy: ""
    # The address ranges that a load balancer accepts, such as [203.0.113.0/24]. Default: any source.
    loadBalancerSourceRanges: []
    # PreferClose keeps requests in the client's zone (Kubernetes 1.31 and later).
    trafficDistribution: ""
  ingress:
    enabled: false
    className: ""
    annotations: {}
    hosts: []
    tlsSecret: ""
  # Port for DAX clients, on the routers and the API's Service: 9111 with security, otherwise 8111. 0 keeps it closed.
  daxPort: 0
  # HOST[:PORT] that DAX clients outside Kubernetes reach, such as the Service's load balancer. Default: the pods' addresses.
  daxAdvertisedEndpoint: ""
  # Port 7400 and a Service for the routers of paired regions. It always uses mutual TLS.
  regions:
    enabled: false
    # HOST:PORT at which other regions reach that Service. Without it, give "stator region add" --address.
    address: ""
    serviceType: LoadBalancer
    externalTrafficPolicy: ""
    loadBalancerSourceRanges: []
    annotations: {}
  # One HorizontalPodAutoscaler for each zone. It overrides replicasPerZone.
  autoscaling:
    enabled: false
    minPerZone: 1
    maxPerZone: 4
    cpuPercent: 70

# A pod for admin commands. The hooks and "helm test" use these values too, even if it is disabled.
admin:
  enabled: true
  memory: 768Mi
  cpu: 50m

rollout:
  # Wait between a ready pod and the next restart.
  pauseSeconds: 10
  # How long an installation or rollout waits for one pod to be ready.
  timeoutSeconds: 1800

# For local disks: a pod that deletes the claim of a volume whose machine no longer exists, if other servers have its data.
# It uses the values of admin, and needs a ClusterRole that reads nodes and persistent volumes.
volumeReplacer:
  enabled: false
  # The label that ties a volume to one machine in its node affinity, such as topology.topolvm.io/node or openebs.io/nodename.
  nodeLabel: kubernetes.io/hostname
  # How long the machine's Node object must have been absent.
  delaySeconds: 300

networkPolicy:
  enabled: true
  # NetworkPolicy peers that may reach the API. Default: any source, or only this namespace if security is disabled.
  clients: []
  # Peers that may reach the metrics ports. Default: any pod, or only this namespace if security is disabled.
  monitoring: []
  # Peers that may reach the region port. Default: any source.
  regions: []

monitoring:
  # These two need the Prometheus Operator. Its selectors often need a label, such as "release: prometheus".
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
  rules:
    enabled: false
    labels: {}
  # ConfigMaps for Grafana's dashboard sidecar.
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"

# Omits runAsUser, runAsGroup and fsGroup from podSecurityContext, because OpenShift assigns them.
openShift: false
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
