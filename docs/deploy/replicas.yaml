# Four replicas in four zones. docs/how-to/deploy.md has the steps.
apiVersion: v1
kind: Service
metadata:
  name: kingcobra
spec:
  clusterIP: None
  # A replica becomes ready only after it has reached its peers by name.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: kingcobra}
  ports:
    - {name: links, port: 7400}
    - {name: monitor, port: 7500}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kingcobra
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: kingcobra}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kingcobra
spec:
  serviceName: kingcobra
  # Scaling does not change the membership: see docs/how-to/reconfigure.md.
  replicas: 4
  # The first replica cannot become ready alone.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: kingcobra}
  template:
    metadata:
      labels: {app.kubernetes.io/name: kingcobra}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: kingcobra}
      # At most f replicas a zone. Without minDomains, three zones would take four replicas.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          minDomains: 4
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app.kubernetes.io/name: kingcobra}
      initContainers:
        - name: key
          image: kingcobra:0.1.0
          command: [sh, -c, "echo waiting for the voting key; until test -s /key/voting.p12; do sleep 1; done"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: key, mountPath: /key}
      containers:
        - name: replica
          image: kingcobra:0.1.0
          args:
            - replica
            - --config=/config/group.yaml
            - --keys=/key
            - --key=voting
            # With parties, /data/replica/history grows with every batch. Size the volume for that.
            - --data=/data/replica
            - --listen=0.0.0.0:7400
            - --monitor=0.0.0.0:7500
          ports:
            - {name: links, containerPort: 7400}
            - {name: monitor, containerPort: 7500}
          startupProbe:
            httpGet: {path: /livez, port: monitor}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /livez, port: monitor}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: monitor}
            periodSeconds: 2
            timeoutSeconds: 2
          # No CPU limit: a throttled leader looks like a faulty one.
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /config, readOnly: true}
            - {name: key, mountPath: /key, readOnly: true}
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: kingcobra}
        # Native libraries are unpacked here.
        - name: tmp
          emptyDir: {sizeLimit: 256Mi}
  volumeClaimTemplates:
    # The voting key is no Secret: all pods would mount the same one, so every node would get every key.
    - metadata: {name: key}
      spec:
        accessModes: [ReadWriteOncePod]
        resources:
          requests: {storage: 1Gi}
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOncePod]
        resources:
          requests: {storage: 50Gi}
