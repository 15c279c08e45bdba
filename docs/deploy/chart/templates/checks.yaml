{{- /* values.schema.json checks each value alone. This file checks the rest, and renders nothing. */ -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,44}$" (include "kingcobra.fullname" .)) }}
{{- fail (printf "%s becomes a host name: choose a release name or fullnameOverride that begins with a letter, and has at most 45 letters, digits and hyphens" (include "kingcobra.fullname" .)) }}
{{- end }}
{{- with .Values }}
{{- $_ := required "image.repository is missing: name the image that you have built" .image.repository }}
{{- $_ = required "group.name is missing: give all releases of a group the same one" .group.name }}
{{- $_ = required "group.existingConfigMap is missing: name the ConfigMap with group.yaml" .group.existingConfigMap }}
{{- if regexMatch ":[^/]*$" .image.repository }}
{{- fail "image.repository ends with a tag or a digest: move that to image.tag" }}
{{- end }}
{{- range $part, $values := pick . "replica" "gateway" "backup" "admin" }}
{{- $request := dig "resources" "requests" "memory" "" . | toString }}
{{- $limit := dig "resources" "limits" "memory" "" . | toString }}
{{- if and (regexMatch "^([0-9.]+[MGT]i? ){2}$" (printf "%s %s " $request $limit)) (gt (include "kingcobra.bytes" $request | int64) (include "kingcobra.bytes" $limit | int64)) }}
{{- fail (printf "%s.resources requests %s of memory, above its limit of %s: set both" $part $request $limit) }}
{{- end }}
{{- end }}
{{- if eq (toString .enabled) "false" }}
{{- fail "enabled=false has no effect: name it as the condition of this dependency in the umbrella chart" }}
{{- end }}
{{- if and .serviceAccount.annotations (not .serviceAccount.create) }}
{{- fail "serviceAccount.annotations has no effect: set serviceAccount.create" }}
{{- end }}
{{- $volumes := list "config" "keys" "tmp" }}
{{- $special := list "data" "history" "application" "backups" "tls" }}
{{- range .extraVolumes }}
{{- if has .name (concat $volumes $special) }}
{{- fail (printf "the name %s in extraVolumes is taken: choose another" .name) }}
{{- end }}
{{- $volumes = append $volumes .name }}
{{- end }}
{{- range .extraVolumeMounts }}
{{- if not (has .name $volumes) }}
{{- fail (printf "extraVolumeMounts names the volume %s, which not all pods have: add one to extraVolumes" .name) }}
{{- end }}
{{- if regexMatch "^/(data|history|backups)(/|$)" (clean .mountPath) }}
{{- fail (printf "a mount at %s would hide stored data: choose another mountPath, or set persistence.existingClaim" .mountPath) }}
{{- end }}
{{- end }}
{{- if and .application.volume (not .application.classes) }}
{{- fail "application.volume has jars, but no service would run: add application.classes" }}
{{- end }}
{{- if and .backup.enabled (not .replica.enabled) }}
{{- fail "backup.enabled needs a replica's key: move it to a release with a replica" }}
{{- end }}
{{- $users := dict }}
{{- range $part, $values := pick . "replica" "history" "backup" }}
{{- if and .enabled $.Values.replica.enabled }}
{{- $claim := include "kingcobra.claim" (list $ $part) }}
{{- with get $users $claim }}
{{- fail (printf "%s and %s share the claim %s: give each its own persistence.existingClaim" . $part $claim) }}
{{- end }}
{{- $_ = set $users $claim $part }}
{{- end }}
{{- end }}
{{- with .history }}
{{- if and (or .maxAge .maxSize) (not .enabled) }}
{{- fail "history.maxAge and history.maxSize have no effect: remove them, or set history.enabled" }}
{{- end }}
{{- if and .maxSize (not .persistence.existingClaim) (ge (include "kingcobra.bytes" .maxSize | int64) (include "kingcobra.bytes" .persistence.size | int64)) }}
{{- fail "the volume would fill before history.maxSize applies: keep that below history.persistence.size" }}
{{- end }}
{{- end }}
{{- range $part, $values := pick . "replica" "gateway" }}
{{- $isInternal := eq .service.type "ClusterIP" }}
{{- if and $isInternal .service.nodePort }}
{{- fail (printf "%s.service.nodePort has no effect: set the type NodePort" $part) }}
{{- end }}
{{- if and .enabled (not $isInternal) $.Values.networkPolicy.enabled (not (get $.Values.networkPolicy (print $part "From") | toJson | contains "ipBlock")) }}
{{- fail (printf "%s.service.type opens a port that the network policy closes: add an ipBlock to networkPolicy.%sFrom" $part $part) }}
{{- end }}
{{- end }}
{{- end }}
