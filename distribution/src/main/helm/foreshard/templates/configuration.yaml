{{- include "foreshard.check" . -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "foreshard.metadata" (dict "root" . "part" "configuration") | nindent 2 }}
data:
  region: {{ quote .Values.region }}
  foreshard.yaml: | {{- include "foreshard.configuration" . | nindent 4 }}
