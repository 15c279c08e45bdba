{{- if .Values.podMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- merge (include "kingcobra.metadata" (list . "metrics") | fromYaml) (pick .Values.podMonitor "labels") | toYaml | nindent 2 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: kingcobra
      app.kubernetes.io/instance: {{ include "kingcobra.fullname" . | quote }}
  podMetricsEndpoints:
    - port: monitor
      interval: {{ .Values.podMonitor.interval }}
      # The alerts expect one job for each group, and an instance that survives a restart.
      relabelings:
        - targetLabel: job
          replacement: kingcobra-group-{{ .Release.Namespace }}-{{ .Values.group.name }}
        - sourceLabels: [__meta_kubernetes_pod_container_name]
          regex: gateway
          targetLabel: job
          replacement: kingcobra-gateway-{{ .Release.Namespace }}-{{ .Values.group.name }}
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- merge (include "kingcobra.metadata" (list . "alerts") | fromYaml) (pick .Values.prometheusRule "labels") | toYaml | nindent 2 }}
spec:
  groups:
    {{- (.Files.Get "alerts.yaml" | fromYaml).groups | required "the chart's alerts.yaml has no rules: copy docs/deploy/alerts.yaml over it" | toYaml | nindent 4 }}
{{- end }}
