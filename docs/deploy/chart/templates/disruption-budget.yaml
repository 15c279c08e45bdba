{{- if .Values.podDisruptionBudget.enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "kingcobra.metadata" (list . "replica") | nindent 2 }}
spec:
  # With maxUnavailable, Kubernetes would not count a release whose only pod is gone.
  minAvailable: {{ .Values.podDisruptionBudget.minAvailable }}
  selector:
    matchLabels:
      {{- include "kingcobra.group" . | nindent 6 }}
      app.kubernetes.io/component: replica
{{- end }}
