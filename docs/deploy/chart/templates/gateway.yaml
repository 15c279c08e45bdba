{{- if .Values.gateway.enabled }}
{{- $gateway := list . "gateway" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "kingcobra.metadata" $gateway | nindent 2 }}
spec:
  replicas: {{ .Values.gateway.replicaCount }}
  selector:
    matchLabels:
      {{- include "kingcobra.selector" $gateway | nindent 6 }}
  template:
    metadata:
      {{- include "kingcobra.podMetadata" $gateway | nindent 6 }}
    spec:
      {{- include "kingcobra.pod" $gateway | nindent 6 }}
        - name: tls
          secret:
            secretName: {{ required "gateway.tlsSecret is missing: name the Secret with the gateway's certificate" .Values.gateway.tlsSecret | quote }}
            defaultMode: 288 # 0440
      containers:
        - name: gateway
          {{- include "kingcobra.container" $gateway | nindent 10 }}
            - {name: tls, mountPath: /tls, readOnly: true}
          ports:
            - {name: gateway, containerPort: 7680}
            - {name: monitor, containerPort: 7500}
          args:
            - gateway
            - --keys=/keys
            - --as=gateway
            - --http=0.0.0.0:7680
            - --tls-cert=/tls/tls.crt
            - --tls-key=/tls/tls.key
            - --monitor=0.0.0.0:7500
            {{- range .Values.gateway.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- include "kingcobra.probes" . | nindent 10 }}
          # New connections arrive until every node has dropped this pod from the Service.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
{{- end }}
