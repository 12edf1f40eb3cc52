apiVersion: v2
name: lockd
description: Replicated lock service for shell scripts, cron and CI
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.27.0-0"
