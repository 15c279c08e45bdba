{{/* Unless a comment says otherwise, a helper takes a list of the root context and a section of the values, such as "gateway". */}}

{{/* Names this instance of the chart. In an umbrella chart, the chart's name is its alias. It takes the root context. */}}
{{- define "kingcobra.fullname" -}}
{{ .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-" (lower .Chart.Name | replace "_" "-")) .Chart.IsRoot) }}
{{- end }}

{{- define "kingcobra.selector" -}}
app.kubernetes.io/name: kingcobra
app.kubernetes.io/instance: {{ include "kingcobra.fullname" (first .) | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Selects the pods of all releases of the group. It takes the root context. */}}
{{- define "kingcobra.group" -}}
app.kubernetes.io/name: kingcobra
app.kubernetes.io/part-of: {{ .Values.group.name | quote }}
{{- end }}

{{/* They have no version, so that a new chart restarts no pod without need. */}}
{{- define "kingcobra.podLabels" -}}
{{ include "kingcobra.selector" . }}
app.kubernetes.io/part-of: {{ (first .).Values.group.name | quote }}
{{- end }}

{{- define "kingcobra.labels" -}}
{{- $ := first . -}}
{{ include "kingcobra.podLabels" . }}
app.kubernetes.io/version: {{ $.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ $.Release.Service }}
helm.sh/chart: {{ $.Chart.Name }}-{{ $.Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "kingcobra.name" -}}
{{ include "kingcobra.fullname" (first .) }}{{ if ne (last .) "replica" }}-{{ last . }}{{ end }}
{{- end }}

{{- define "kingcobra.metadata" -}}
name: {{ include "kingcobra.name" . | quote }}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "kingcobra.labels" . | nindent 2 }}
{{- end }}

{{- define "kingcobra.claim" -}}
{{ (get (first .).Values (last .)).persistence.existingClaim | default (include "kingcobra.name" .) | quote }}
{{- end }}

{{/* A backup uses the replica's key. */}}
{{- define "kingcobra.secret" -}}
{{- $owner := last . | replace "backup" "replica" -}}
{{ (get (first .).Values $owner).existingSecret | required (printf "%s.existingSecret is missing: name the Secret with its key" $owner) | quote }}
{{- end }}

{{- define "kingcobra.podMetadata" -}}
labels:
  {{- merge (include "kingcobra.podLabels" . | fromYaml) (first .).Values.podLabels | toYaml | nindent 2 }}
{{- with (first .).Values.podAnnotations }}
annotations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* It takes the root context, and is empty for the namespace's default account. */}}
{{- define "kingcobra.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary (include "kingcobra.fullname" .) "" .Values.serviceAccount.create) }}
{{- end }}

{{/* The user's terms and the chart's own, as JSON. Neither replaces the other. */}}
{{- define "kingcobra.affinity" -}}
{{- $ := first . }}
{{- $all := deepCopy ($.Values.affinity | default dict) }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" }}
{{- if and (eq (last .) "replica") (not $.Values.replica.shareNode) }}
{{- $_ := set $term "labelSelector" (dict "matchLabels" (set (include "kingcobra.group" $ | fromYaml) "app.kubernetes.io/component" "replica")) }}
{{- include "kingcobra.addTerm" (list $all "podAntiAffinity" "requiredDuringSchedulingIgnoredDuringExecution" $term) }}
{{- else if eq (last .) "backup" }}
{{- /* The first job binds the volume, which the replica's pod must be able to mount for maintenance. */}}
{{- $_ := set $term "labelSelector" (dict "matchLabels" (include "kingcobra.selector" (list $ "replica") | fromYaml)) }}
{{- include "kingcobra.addTerm" (list $all "podAffinity" "preferredDuringSchedulingIgnoredDuringExecution" (dict "weight" 100 "podAffinityTerm" $term)) }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/* It takes an affinity, the two keys of one of its lists, and a term for that list. */}}
{{- define "kingcobra.addTerm" -}}
{{- $kind := get (first .) (index . 1) | default dict }}
{{- $terms := get $kind (index . 2) | default list }}
{{- $_ := set (first .) (index . 1) (set $kind (index . 2) (append $terms (last .))) }}
{{- end }}

{{/* The init containers of a pod, as JSON. It leaves out those that mount a volume of another kind of pod. */}}
{{- define "kingcobra.initContainers" -}}
{{- $ := first . }}
{{- $part := last . }}
{{- $owners := dict "data" "replica" "history" "replica" "application" "replica" "backups" "backup" "tls" "gateway" }}
{{- $all := list }}
{{- range $.Values.initContainers }}
{{- $fits := true }}
{{- range .volumeMounts }}
{{- $fits = and $fits (eq $part (get $owners .name | default $part)) }}
{{- end }}
{{- if $fits }}
{{- $all = append $all (set (deepCopy .) "securityContext" (.securityContext | default $.Values.securityContext)) }}
{{- end }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/* The common part of a pod. It ends with the volumes, so the caller can add some. */}}
{{- define "kingcobra.pod" -}}
{{- $ := first . -}}
{{- $nodes := deepCopy $.Values.nodeSelector -}}
{{- /* The backups share the replica's zone, because its pod mounts their volume for maintenance. */ -}}
{{- if and $.Values.replica.zone (has (last .) (list "replica" "backup")) }}
{{- $_ := set $nodes "topology.kubernetes.io/zone" $.Values.replica.zone }}
{{- end -}}
automountServiceAccountToken: {{ $.Values.serviceAccount.automount }}
{{- with include "kingcobra.serviceAccount" $ }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with include "kingcobra.affinity" . | fromJson }}
affinity: {{ toJson . }}
{{- end }}
{{- with include "kingcobra.initContainers" . | fromJsonArray }}
initContainers: {{ toJson . }}
{{- end }}
enableServiceLinks: false
securityContext: {{ toJson $.Values.podSecurityContext }}
{{- range $field, $value := set (pick $.Values "imagePullSecrets" "tolerations" "priorityClassName") "nodeSelector" $nodes }}
{{- if $value }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
volumes:
  - name: config
    configMap:
      name: {{ $.Values.group.existingConfigMap | quote }}
  - name: keys
    secret:
      secretName: {{ include "kingcobra.secret" . }}
      defaultMode: 288 # 0440
  # It has no size limit, because Kubernetes enforces one by evicting the pod.
  - name: tmp
    emptyDir: {}
  {{- range $.Values.extraVolumes }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* The common part of a container. It ends with the mounts, so the caller can add some. */}}
{{- define "kingcobra.container" -}}
{{- $ := first . -}}
image: {{ printf "%s:%s" $.Values.image.repository ($.Values.image.tag | default $.Chart.AppVersion) | quote }}
imagePullPolicy: {{ $.Values.image.pullPolicy }}
securityContext: {{ toJson $.Values.securityContext }}
resources: {{ toJson (get $.Values (last .)).resources }}
env:
  - name: KINGCOBRA_CONFIG
    value: /config/group.yaml
  - name: KINGCOBRA_JAVA_OPTIONS
    value: {{ $.Values.javaOptions | quote }}
  - name: KINGCOBRA_KEY_PASSWORD
    valueFrom:
      secretKeyRef: {name: {{ include "kingcobra.secret" . }}, key: password, optional: true}
  {{- if eq (last .) "gateway" }}
  - name: KINGCOBRA_HTTP_TOKEN
    valueFrom:
      secretKeyRef: {name: {{ include "kingcobra.secret" . }}, key: token, optional: {{ has "--relay" $.Values.gateway.extraArgs }}}
  {{- end }}
  {{- range $.Values.extraEnv }}
  - {{ toJson . }}
  {{- end }}
volumeMounts:
  - {name: config, mountPath: /config, readOnly: true}
  - {name: keys, mountPath: /keys, readOnly: true}
  - {name: tmp, mountPath: /tmp}
  {{- range $.Values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* The next two take nothing. */}}
{{- define "kingcobra.probes" -}}
startupProbe:
  httpGet: {path: /livez, port: monitor}
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 150
livenessProbe:
  httpGet: {path: /livez, port: monitor}
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /readyz, port: monitor}
  periodSeconds: 2
  timeoutSeconds: 3
{{- end }}

{{- define "kingcobra.idle" -}}
command: [sh, -c, "trap 'exit 0' TERM; touch /tmp/idle; sleep infinity & wait"]
{{- end }}

{{/* The bytes of a size such as 80Gi. */}}
{{- define "kingcobra.bytes" -}}
{{- $units := dict "M" 1000000 "G" 1000000000 "T" 1000000000000 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{ mulf (regexFind "^[0-9.]+" . | default 0) (get $units (regexFind "[A-Z]i?$" .) | default 0) | int64 }}
{{- end }}
