{{- if and .Values.backup.enabled .Values.replica.enabled }}
{{- $backup := list . "backup" }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "kingcobra.metadata" $backup | nindent 2 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  timeZone: {{ .Values.backup.timeZone | quote }}
  suspend: {{ .Values.replica.maintenance }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: {{ int64 .Values.backup.activeDeadlineSeconds }}
      template:
        metadata:
          {{- include "kingcobra.podMetadata" $backup | nindent 10 }}
        spec:
          restartPolicy: Never
          {{- include "kingcobra.pod" $backup | nindent 10 }}
            - name: backups
              persistentVolumeClaim: {claimName: {{ include "kingcobra.claim" $backup }}}
          containers:
            - name: backup
              {{- include "kingcobra.container" $backup | nindent 14 }}
                - {name: backups, mountPath: /backups}
              workingDir: /backups
              # Only a backup that has succeeded gets a date, and displaces the oldest.
              command:
                - sh
                - -ec
                - |
                  rm -f unfinished*
                  kingcobra "$@"
                  mv -v unfinished "$(date -u +%Y%m%dT%H%M%SZ).backup"
                  sync .
                  ls -r [0-9]*Z.backup | tail -n +{{ add1 .Values.backup.keep }} | xargs -r rm -v
                - sh
              args:
                - backup
                - --keys=/keys
                - --as=replica
                - --out=unfinished
                {{- range .Values.backup.extraArgs }}
                - {{ quote . }}
                {{- end }}
{{- end }}
