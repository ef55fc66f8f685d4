using Akka.Actor;

namespace Vivim.Chain.Sync;

/// <summary>
/// Published on the node's event stream when blocks may be asked for: a snapshot is installed, or none is needed or to be had.
/// </summary>
public sealed record StateSyncEnded(string Why) : INoSerializationVerificationNeeded;

/// <summary>
/// No other node keeps the next block: get a snapshot, however near it is, and ask until there is one.
/// A node ignores this while it fetches a snapshot, or if it takes no snapshots.
/// </summary>
public sealed record NeedSnapshot : INoSerializationVerificationNeeded;

/// <summary>Answered by <see cref="StateSyncEnded"/>, at once, where that has been published.</summary>
public sealed record HasStateSyncEnded : INoSerializationVerificationNeeded;
