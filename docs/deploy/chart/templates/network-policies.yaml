{{- range $part, $values := pick .Values "replica" "gateway" }}
{{- if and .enabled $.Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "kingcobra.metadata" (list $ $part) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "kingcobra.selector" (list $ $part) | nindent 6 }}
  policyTypes: [Ingress]
  # Probes come from the pod's own node, which no policy keeps out.
  ingress:
    {{- if eq $part "replica" }}
    - from:
        - podSelector:
            matchLabels:
              {{- include "kingcobra.group" $ | nindent 14 }}
      ports: [{port: replica, protocol: TCP}]
    {{- end }}
    {{- range $port := list $part "monitor" }}
    {{- /* A rule without peers would admit everybody. */}}
    {{- with get $.Values.networkPolicy (print $port "From") }}
    - from: {{ toJson . }}
      ports: [{port: {{ $port }}, protocol: TCP}]
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
