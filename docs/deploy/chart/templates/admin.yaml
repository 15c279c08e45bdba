{{- if .Values.admin.enabled }}
{{- $admin := list . "admin" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "kingcobra.metadata" $admin | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "kingcobra.selector" $admin | nindent 6 }}
  template:
    metadata:
      {{- include "kingcobra.podMetadata" $admin | nindent 6 }}
    spec:
      {{- include "kingcobra.pod" $admin | nindent 6 }}
      containers:
        - name: admin
          {{- include "kingcobra.container" $admin | nindent 10 }}
          {{- include "kingcobra.idle" . | nindent 10 }}
{{- end }}
