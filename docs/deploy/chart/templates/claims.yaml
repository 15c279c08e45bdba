{{- /* Unlike the claim templates of a StatefulSet, these can grow, and a later upgrade can add one. */ -}}
{{- range $part, $values := pick .Values "replica" "history" "backup" }}
{{- if and $.Values.replica.enabled .enabled (not .persistence.existingClaim) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "kingcobra.metadata" (list $ $part) | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [{{ .persistence.accessMode }}]
  {{- with .persistence.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ .persistence.size }}}
{{- end }}
{{- end }}
