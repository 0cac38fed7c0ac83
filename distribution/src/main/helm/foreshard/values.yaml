# Install this chart once in each region, with the same values but for "region". docs/operations/kubernetes.md explains it.

# The region that this installation serves.
region: ""

# The content of foreshard.yaml. The chart replaces the addresses and ports of sidecars and executors, which then listen on
# all addresses of their pods, and the drainDelay of the sidecars.
configuration: {}

# Secrets that exist in the namespace, each with the programs that get it: init, executor, sidecar or jobs. A key appears as the
# file /secrets/NAME/KEY. Example:
#   kafka: [init, executor, sidecar, jobs]
secrets: {}

# Foreshard publishes no images. Build them from docker/Dockerfile and docker/flink.Dockerfile.
images:
  services: ""
  flink: ""
  pullSecrets: []

# Each of the next four sections also takes "pod", with further fields of the pod's spec, such as nodeSelector, tolerations or
# volumes, and "volumeMounts", "podLabels" and "podAnnotations".

sidecar:
  replicas: 2
  # Every pod of the cluster can reach the sidecars, so the chart demands configuration.sidecar.users unless this is true.
  allowAnonymous: false
  # After SIGTERM a sidecar keeps serving for this long, while Kubernetes takes it out of the Service.
  drainDelaySeconds: 5
  resources:
    requests: {cpu: "1", memory: 1Gi}
    limits: {memory: 1Gi}
  env: []

# Executors run in the regions of configuration.controlPlane.regions.
executor:
  replicas: 2
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  env: []

# "foreshard init" runs before each installation and upgrade, in the first region of the control plane.
init:
  enabled: true
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}
  env: []

# Both jobs run in that region too. They need the Flink Kubernetes Operator; turn them off if you submit them in another way.
jobs:
  enabled: true
  # The operator knows this version from its release 1.16 on.
  flinkVersion: v2_3
  # A folder that all pods of Flink reach, such as s3://bucket/foreshard. It holds checkpoints, savepoints and job graphs.
  stateDirectory: ""
  # A PersistentVolumeClaim with ReadWriteMany, which is mounted at /state, for a stateDirectory of file:///state.
  stateClaim: ""
  serviceAccountAnnotations: {}
  jobManager:
    resource: {cpu: 0.5, memory: 1024m}
  taskManager:
    resource: {cpu: 1, memory: 2048m}
  flinkConfiguration:
    state.backend.type: rocksdb
  env: []
  # Further fields of each FlinkDeployment's spec.job, such as initialSavepointPath or state. A parallelism of 1 leaves it to the configuration.
  analyzer: {parallelism: 1}
  planner: {parallelism: 1}

# These objects need the Prometheus Operator.
monitoring:
  podMonitor: false
  # The alerts judge the whole deployment, so install them where Prometheus sees all regions.
  rules: false
  # The labels by which your Prometheus selects monitors and rules.
  labels: {}
