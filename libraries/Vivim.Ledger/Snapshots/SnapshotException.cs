namespace Vivim.Ledger.Snapshots;

/// <summary>
/// A snapshot, or part of one, does not match the certified state. The message describes the problem, and the caller identifies the sender.
/// </summary>
public sealed class SnapshotException(string message) : Exception(message);
