{{- if .Values.replica.enabled }}
{{- $replica := list . "replica" }}
{{- $mountsBackups := and .Values.replica.maintenance .Values.backup.enabled }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "kingcobra.metadata" $replica | nindent 2 }}
spec:
  serviceName: {{ include "kingcobra.fullname" . | quote }}
  # Never scale it up: two processes with one key are a faulty replica.
  replicas: 1
  # With the default policy, a pod that is not ready would block the update that fixes it.
  # Kubernetes 1.35.0 to 1.35.3 block it even so, which is why the steps in docs/how-to/deploy-on-kubernetes.md delete an outdated pod.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "kingcobra.selector" $replica | nindent 6 }}
  template:
    metadata:
      {{- include "kingcobra.podMetadata" $replica | nindent 6 }}
    spec:
      {{- include "kingcobra.pod" $replica | nindent 6 }}
        - name: data
          persistentVolumeClaim: {claimName: {{ include "kingcobra.claim" $replica }}}
        {{- if .Values.history.enabled }}
        - name: history
          persistentVolumeClaim: {claimName: {{ include "kingcobra.claim" (list . "history") }}}
        {{- end }}
        {{- if $mountsBackups }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ include "kingcobra.claim" (list . "backup") }}}
        {{- end }}
        {{- with .Values.application.volume }}
        - name: application
          {{- toYaml . | nindent 10 }}
        {{- end }}
      containers:
        - name: replica
          {{- include "kingcobra.container" $replica | nindent 10 }}
            - {name: data, mountPath: /data}
            {{- if .Values.history.enabled }}
            - {name: history, mountPath: /history}
            {{- end }}
            {{- if $mountsBackups }}
            - {name: backups, mountPath: /backups}
            {{- end }}
            {{- if .Values.application.volume }}
            - {name: application, mountPath: /application, readOnly: true}
            {{- end }}
          ports:
            - {name: replica, containerPort: 7400}
            - {name: monitor, containerPort: 7500}
          {{- if .Values.replica.maintenance }}
          {{- include "kingcobra.idle" . | nindent 10 }}
          # The disruption budget must not count this pod as a healthy replica.
          readinessProbe:
            httpGet: {path: /readyz, port: monitor}
          {{- else }}
          args:
            - replica
            - --keys=/keys
            - --key=replica
            - --data=/data/replica
            - --listen=0.0.0.0:7400
            - --monitor=0.0.0.0:7500
            - --idle-after-leaving
            - {{ ternary "--history=/history/replica" "--no-history" .Values.history.enabled }}
            {{- with .Values.history.maxAge }}
            - --history-max-age={{ . }}
            {{- end }}
            {{- with .Values.history.maxSize }}
            - --history-max-size={{ . }}
            {{- end }}
            {{- range .Values.application.classes }}
            - {{ print "--service=" . | quote }}
            {{- end }}
            {{- if .Values.application.classes }}
            - --class-path=/application/*
            {{- end }}
            {{- range .Values.replica.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- include "kingcobra.probes" . | nindent 10 }}
          {{- end }}
{{- end }}
