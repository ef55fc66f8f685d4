using Vivim.Protocol;
using Vivim.Protocol.Mining;

namespace Vivim.Chain.Branches;

/// <summary>
/// A walk along a peer's headers. Below the last final block it keeps none of them, so a long rival branch costs no memory.
/// </summary>
/// <param name="Reached">The last verified header.</param>
/// <param name="Fork">Where the headers have left the final blocks, or null.</param>
internal sealed record HeaderScan(Checkpoint Reached, DeepFork? Fork = null);

/// <summary>The place where a branch leaves the final blocks.</summary>
internal sealed record DeepFork(Checkpoint Common, Hash256 OwnFirst, Hash256 RivalFirst);
