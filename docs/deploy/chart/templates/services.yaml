{{- range $part, $values := pick .Values "replica" "gateway" }}
{{- if .enabled }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "kingcobra.metadata" (list $ $part) | nindent 2 }}
  {{- with .service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .service.type }}
  {{- if ne .service.type "ClusterIP" }}
  # The network policy and the connection limits need the caller's own address.
  externalTrafficPolicy: Local
  {{- end }}
  {{- if eq $part "replica" }}
  # A replica becomes ready only after it has reached its peers.
  publishNotReadyAddresses: true
  {{- end }}
  selector:
    {{- include "kingcobra.selector" (list $ $part) | nindent 4 }}
  ports:
    - name: {{ $part }}
      port: {{ .service.port }}
      targetPort: {{ $part }}
      {{- with .service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
{{- end }}
{{- end }}
