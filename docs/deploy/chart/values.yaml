# One release runs one replica, and names its objects after itself. docs/how-to/deploy-on-kubernetes.md has the steps.
# A Secret with keys holds NAME.p12, and their password under "password".

# Replaces the release's name in the names of all objects. In an umbrella chart, the default is RELEASE-ALIAS.
# Never change it later, because it also names the replica's host and its claims.
fullnameOverride: ""

image:
  # Required: the image that you have built from docs/deploy/Containerfile.
  repository: ""
  # The default is the chart's appVersion. Append @sha256:DIGEST to pin the image.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

group:
  # Required: the same in all releases of a group. The job in Prometheus is kingcobra-group-NAMESPACE-NAME.
  name: ""
  # Required: a ConfigMap with group.yaml. Processes read it when they start.
  existingConfigMap: ""

replica:
  # Turn it off in a release that has only the group's gateway, alerts, disruption budget or admin pod.
  enabled: true
  # Required: a Secret with replica.p12. The replica finds its id by that key.
  existingSecret: ""
  # Stops the replica and the backups. The pod idles with all volumes, for kubectl cp.
  maintenance: false
  # The zone of its node. A zone may hold f replicas.
  zone: ""
  # Whether replicas of this group may share a node. Allow that only for a trial.
  shareNode: false
  # The heap takes 60 % of the memory. There is no CPU limit, because a throttled leader looks like a faulty one.
  resources:
    requests: {cpu: "2", memory: 4Gi}
    limits: {memory: 4Gi}
  # Further options of "kingcobra replica", such as --leader-timeout-ms=2000.
  extraArgs: []
  # Five times the stored bytes, which may reach ten times the group's heap, and room for the log.
  # All claims survive an uninstall. An empty storageClass means the cluster's default.
  persistence: {size: 110Gi, storageClass: "", accessMode: ReadWriteOncePod, existingClaim: ""}
  # For parties in other clusters, take LoadBalancer or NodePort. The monitor port is never part of the Service.
  service: {type: ClusterIP, port: 7400, nodePort: 0, annotations: {}}

# Your own replicated services.
application:
  # Each is a --service of the replica.
  classes: []
  # The volume with their jars, such as {configMap: {name: shop-1}}. Without one, the image must have them in /application.
  volume: {}

history:
  enabled: true
  # The retention, such as 90d and 60Gi, and at least 1d and 1G. Without one, the replica stops when the volume is full.
  # Keep the size below 70 % of the volume, because an alert fires at 80 %.
  maxAge: ""
  maxSize: ""
  persistence: {size: 100Gi, storageClass: "", accessMode: ReadWriteOncePod, existingClaim: ""}

# A CronJob that backs up the whole group, with this replica's key.
backup:
  enabled: false
  schedule: "17 3 * * *"
  timeZone: Etc/UTC
  # Older backups are deleted after a new one has succeeded, so the volume needs room for one more.
  keep: 7
  # A job that takes longer fails, so that it does not block the next ones.
  activeDeadlineSeconds: 21600
  resources:
    requests: {cpu: 250m, memory: 2Gi}
    limits: {memory: 2Gi}
  extraArgs: []
  # With WaitForFirstConsumer, this claim is pending until the first job runs, and "helm --wait" waits for that.
  persistence: {size: 200Gi, storageClass: "", accessMode: ReadWriteOncePod, existingClaim: ""}

# Serves the typed services over HTTPS, at RELEASE-gateway.
gateway:
  enabled: false
  replicaCount: 2
  # A Secret with gateway.p12, and the callers' token under "token".
  existingSecret: ""
  # A Secret of the type kubernetes.io/tls, with a key in PKCS #8. A renewal needs no restart.
  tlsSecret: ""
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  # Further options of "kingcobra gateway", such as --http-services=shop.
  extraArgs: []
  service: {type: ClusterIP, port: 7680, nodePort: 0, annotations: {}}

# An idle pod, RELEASE-admin, for "kingcobra govern". Enable it only while you need it.
admin:
  enabled: false
  # A Secret with authority.p12.
  existingSecret: ""
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}

# Makes a drain leave this many of the group's replicas in this namespace ready. Take their number minus one.
# Enable it in one release only, because Kubernetes evicts no pod that has two budgets.
podDisruptionBudget:
  enabled: false
  minAvailable: 3

# The next two need the Prometheus operator. The labels are those by which your Prometheus selects them.
podMonitor:
  enabled: false
  interval: 15s
  labels: {}
# The alerts cover all groups, so enable them in one release for each Prometheus.
prometheusRule:
  enabled: false
  labels: {}

# Each list holds peers of a NetworkPolicy, and an empty one admits nobody. The group's own pods always reach the replica.
networkPolicy:
  enabled: true
  # Clients, and the replicas of other namespaces or clusters.
  replicaFrom:
    - podSelector:
        matchLabels: {kingcobra-client: "true"}
  gatewayFrom:
    - podSelector:
        matchLabels: {kingcobra-client: "true"}
  # The monitor port has no login.
  monitorFrom:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}

# The rest applies to all pods of the release.
javaOptions: ""
extraEnv: []
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
# It adds to the rule that keeps replicas on different nodes.
affinity: {}
# Without a name, a created account is named like the replica. KingCobra itself needs no API token.
serviceAccount: {create: false, name: "", annotations: {}, automount: false}
extraVolumes: []
extraVolumeMounts: []
# Their default securityContext is the one below. One that mounts data, history or application runs only in the replica's pod.
# Likewise, backups selects the backup job, and tls the gateway.
initContainers: []
priorityClassName: ""
# These two meet the Pod Security Standard "restricted".
podSecurityContext:
  runAsNonRoot: true
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
