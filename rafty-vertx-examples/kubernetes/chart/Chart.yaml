apiVersion: v2
name: rafty
description: The servers of an application that is built on rafty-vertx
type: application
version: 0.1.0-SNAPSHOT
# for minDomains
kubeVersion: ">=1.30.0-0"
