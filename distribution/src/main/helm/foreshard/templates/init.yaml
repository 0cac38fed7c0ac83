{{- if and .Values.init.enabled (include "foreshard.isFirstRegion" .) -}}
{{- $self := dict "root" . "part" "init" -}}
# A hook runs before the other objects exist or have changed, so it brings its own configuration.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "foreshard.metadata" $self | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: "-1"
data:
  foreshard.yaml: | {{- include "foreshard.configuration" . | nindent 4 }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "foreshard.metadata" $self | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  template:
    metadata: {{- include "foreshard.podMetadata" $self | nindent 6 }}
    spec:
      {{- include "foreshard.pod" $self | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: init
          args: [foreshard, init]
          {{- include "foreshard.container" $self | nindent 10 }}
{{- end }}
