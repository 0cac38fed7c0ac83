apiVersion: v2
name: foreshard
description: One region of Foreshard, for Kafka, etcd and stores that you provide
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.27.0-0"
