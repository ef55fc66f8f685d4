using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;

namespace Vivim.Chain.StateSync;

/// <summary>The worker runs: fetch, make and serve snapshots.</summary>
/// <param name="Worker">Takes blocking work for the worker's loop. Completing it with an exception fails the worker.</param>
public sealed record BeginStateSync(ChannelWriter<Action> Worker) : INoSerializationVerificationNeeded;

/// <summary>The worker has stopped: do nothing until the next <see cref="BeginStateSync"/>.</summary>
internal sealed record PauseStateSync : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>What has state sync done and what can it offer? Answered by <see cref="StateSyncStatus"/>.</summary>
public sealed record ReadStateSync : INoSerializationVerificationNeeded;

/// <summary>What a node has got by state sync.</summary>
/// <param name="Height">After which the state is.</param>
/// <param name="Chunks">Of which it was made; <paramref name="Reused"/> of them were here from before.</param>
/// <param name="Bytes">That came over the network.</param>
/// <param name="Took">From the manifest to the installed state.</param>
public sealed record StateSyncResult(ulong Height, int Chunks, int Reused, long Bytes, TimeSpan Took) : INoSerializationVerificationNeeded;

/// <summary>A node's state sync, both ways.</summary>
/// <param name="Fetches">Whether the node takes snapshots at all.</param>
/// <param name="Ended">Why its own sync is over; null while it goes on.</param>
/// <param name="Missing">Chunks still to come.</param>
/// <param name="Result">Null where the node came up by blocks.</param>
/// <param name="Refused">The peers that sent what does not hold, each with what that was.</param>
/// <param name="EveryHeights">Snapshots are made at multiples of this height; 0 for none.</param>
/// <param name="Newest">Height, chunks and bytes of the newest snapshot offered.</param>
/// <param name="Height">The newest block of this node; 0 if the node offers no snapshots.</param>
/// <param name="ChunksServed">To other nodes, since the start.</param>
/// <param name="Problem">Why the last snapshot could not be made, or is no longer offered; null where neither is so.</param>
public sealed record StateSyncStatus(
    bool Fetches,
    StateSyncPhase Phase,
    string? Ended,
    int Missing,
    StateSyncResult? Result,
    IReadOnlyList<RefusedPeer> Refused,
    ulong EveryHeights,
    (ulong Height, int Chunks, long Bytes)? Newest,
    ulong Height,
    long ChunksServed,
    long BytesServed,
    string? Problem) : INoSerializationVerificationNeeded;
