{{- if and .Values.jobs.enabled (include "foreshard.isFirstRegion" .) -}}
{{- $self := dict "root" . "part" "jobs" -}}
{{- $account := printf "%s-jobs" (include "foreshard.name" .) -}}
{{- $state := required "jobs.stateDirectory is missing: name a folder that all pods of Flink reach" .Values.jobs.stateDirectory | trimSuffix "/" -}}
{{- /* Helm would delete the account and its rights before the jobs, which need both to take their last savepoints. */ -}}
{{- $keep := dict "helm.sh/resource-policy" "keep" -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "foreshard.metadata" $self | nindent 2 }}
  annotations: {{- merge (dict) .Values.jobs.serviceAccountAnnotations $keep | toYaml | nindent 4 }}
---
# A job manager starts its task managers, and keeps its leadership and its latest checkpoint in ConfigMaps.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "foreshard.metadata" $self | nindent 2 }}
  annotations: {{- toYaml $keep | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [pods, configmaps]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: [""]
    resources: [services]
    verbs: [get]
  - apiGroups: [apps]
    resources: [deployments, deployments/finalizers]
    resourceNames: [{{ include "foreshard.name" . }}-analyzer, {{ include "foreshard.name" . }}-planner]
    verbs: [get, update, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "foreshard.metadata" $self | nindent 2 }}
  annotations: {{- toYaml $keep | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $account }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ .Release.Namespace }}}
{{- range $job, $class := dict "analyzer" "AccessPatternAnalyzer" "planner" "MigrationPlanner" }}
{{- $settings := dict
    "high-availability.type" "kubernetes"
    "high-availability.storageDir" (printf "%s/%s/high-availability" $state $job)
    "execution.checkpointing.dir" (printf "%s/%s/checkpoints" $state $job)
    "execution.checkpointing.savepoint-dir" (printf "%s/%s/savepoints" $state $job)
    "user.artifacts.base-dir" "/tmp/artifacts"
    "kubernetes.operator.job.savepoint-on-deletion" "true"
    "web.submit.enable" "false"
    "metrics.reporter.prometheus.factory.class" "org.apache.flink.metrics.prometheus.PrometheusReporterFactory"
    "metrics.reporter.prometheus.port" "9249" }}
{{- $spec := dict
    "jarURI" "local:///opt/foreshard/foreshard-flink-jobs.jar"
    "entryClass" (printf "io.foreshard.flink.%s" $class)
    "upgradeMode" "savepoint" }}
---
apiVersion: flink.apache.org/v1beta1
kind: FlinkDeployment
metadata: {{- include "foreshard.metadata" (dict "root" $ "part" "jobs" "name" $job) | nindent 2 }}
spec:
  image: {{ required "images.flink is missing: build it from docker/flink.Dockerfile" $.Values.images.flink | quote }}
  flinkVersion: {{ $.Values.jobs.flinkVersion }}
  serviceAccount: {{ $account }}
  flinkConfiguration:
    {{- range $key, $value := mergeOverwrite $settings $.Values.jobs.flinkConfiguration }}
    {{ $key }}: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
    {{- end }}
  jobManager: {{- toYaml $.Values.jobs.jobManager | nindent 4 }}
  taskManager: {{- toYaml $.Values.jobs.taskManager | nindent 4 }}
  job: {{- mergeOverwrite $spec (get $.Values.jobs $job) | toYaml | nindent 4 }}
  podTemplate:
    metadata: {{- include "foreshard.podMetadata" $self | nindent 6 }}
    spec:
      {{- include "foreshard.pod" $self | nindent 6 }}
      containers:
        - name: flink-main-container
          ports:
            - {name: metrics, containerPort: 9249}
          {{- include "foreshard.container" $self | nindent 10 }}
{{- end }}
{{- end }}
