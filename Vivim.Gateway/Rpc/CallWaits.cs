using Grpc.Core;
using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Rpc;

/// <summary>How long a call may wait for the chain.</summary>
internal static class CallWaits
{
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(60);

    /// <summary>The gRPC server computes deadlines by the system's clock, whatever clock the node has.</summary>
    private static readonly TimeProvider Clock = TimeProvider.System;

    /// <summary>
    /// The time that the call may still wait. All its waits end after 60 s, or halfway to its deadline, so that the answer still arrives.
    /// </summary>
    public static TimeSpan WaitLeft(this ServerCallContext context)
    {
        var now = Clock.GetUtcNow().UtcDateTime;
        var half = (context.Deadline - now) / 2;
        context.UserState.TryAdd(nameof(CallWaits), now + (half < Longest ? half : Longest));
        return (DateTime)context.UserState[nameof(CallWaits)] - now;
    }

    /// <summary>Makes sure that a read answers from its <c>min_height</c> or later (docs/spec/api.md).</summary>
    /// <param name="prove">Whether the read uses the certified state, which is one block older.</param>
    /// <exception cref="CallRefusedException">NODE_BEHIND, NOT_YET_CERTIFIED.</exception>
    public static async Task Reach(this IChain chain, ulong minHeight, bool prove, ServerCallContext context)
    {
        if (minHeight == 0) return;
        await chain.Blocks.Require(minHeight, context.CancellationToken);
        if (prove) await chain.Blocks.AwaitCertified(minHeight, context.WaitLeft(), context.CancellationToken);
    }
}
