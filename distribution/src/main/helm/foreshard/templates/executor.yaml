{{- if has .Values.region (include "foreshard.controlPlane" . | fromJsonArray) -}}
{{- $self := dict "root" . "part" "executor" -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "foreshard.metadata" $self | nindent 2 }}
spec:
  {{- include "foreshard.rollout" $self | nindent 2 }}
  template:
    metadata: {{- include "foreshard.podMetadata" $self | nindent 6 }}
    spec:
      {{- include "foreshard.pod" $self | nindent 6 }}
      terminationGracePeriodSeconds: 20
      containers:
        - name: executor
          args: [foreshard-executor, --id, $(POD_NAME), --region, {{ quote .Values.region }}]
          ports:
            - {name: metrics, containerPort: 8090}
          {{- include "foreshard.container" $self | nindent 10 }}
          {{- include "foreshard.probes" $self | nindent 10 }}
---
{{ include "foreshard.disruptionBudget" $self }}
{{- end }}
