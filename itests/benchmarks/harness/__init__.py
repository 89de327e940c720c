"""Clusters, clients and result tables that the benchmarks share."""
