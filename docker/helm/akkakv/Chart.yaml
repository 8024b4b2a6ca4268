apiVersion: v2
name: akkakv
description: A Redis-compatible store with failover and shards that loses no acknowledged write
type: application
version: 1.1.0
appVersion: "1.1.0"
kubeVersion: ">=1.27.0-0"
keywords: [redis, valkey, database]
