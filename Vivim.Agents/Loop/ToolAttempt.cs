using System.Data.Common;
using System.Text.Json;
using Vivim.Agents.Decisions;
using Vivim.Agents.Runtime;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Loop;

/// <summary>How one run of a tool has ended.</summary>
internal enum AttemptEnd
{
    Done,

    /// <summary>The tool has had no effect, or not the wanted one.</summary>
    Failed,

    /// <summary>There was no permit, so the tool was not called.</summary>
    NotBegun,

    /// <summary>The tool may have had an effect.</summary>
    Unknown,
}

/// <param name="Undo">The call that takes the run's effect back, if any.</param>
internal sealed record AttemptOutcome(AttemptEnd End, string Note, string Result = "", ToolCall? Undo = null);

/// <summary>Runs a started decision's tool once, and verifies the result.</summary>
/// <param name="keepUndo">Stores the undo of an act whose trial begins.</param>
internal sealed class ToolAttempt(
    AgentRuntime runtime, AgentProfile agent, Decision decision, Func<ToolCall, Task> keepUndo)
{
    private static readonly TimeSpan VerifyInterval = TimeSpan.FromMilliseconds(200);

    private volatile bool hasAskedForPermit;
    private volatile bool hasBegun;

    /// <summary>Never throws. The call outlives a move of the actor, since ending it would only put it in doubt.</summary>
    public async Task<AttemptOutcome> Run()
    {
        using var stop = runtime.Guard.CancelOnStop(agent.Name, runtime.Stopping);
        var cancellation = stop.Token;
        try
        {
            var tool = agent.Tools.Require(decision.Call.Tool);
            var arguments = agent.Tools.ParseArguments(tool.Name, decision.Call.Arguments);
            var result = await agent.Run(decision.Call, decision.Digest, () => Begin(cancellation), cancellation);
            var answer = tool is { Undo: null, Verify: null } ? default : JsonElement.Parse(result);
            var undo = tool.Undo?.Invoke(arguments, answer);
            if (undo is not null && tool.VerifyTimeout is not null) await keepUndo(undo);
            return await Verify(tool, arguments, answer, cancellation) with { Result = result, Undo = undo };
        }
        catch (Exception e)
        {
            return new AttemptOutcome(
                Classify(e), cancellation.IsCancellationRequested ? "a stop has cancelled the call" : e.Message);
        }
    }

    private async Task Begin(CancellationToken cancellation)
    {
        hasAskedForPermit = true;
        await runtime.Guard.RequirePermit(agent.Name, decision.IsOverride(), cancellation);

        // After its deadline, a person may have had the call repeated on another node.
        if (runtime.Clock.GetUtcNow().ToUnixTimeMilliseconds() >= decision.DueMs)
            throw ErrorReason.DeadlineExceeded.Because("the node has stalled before the call");
        hasBegun = true;
    }

    private AttemptEnd Classify(Exception failure)
    {
        if (hasBegun) return failure is NothingDoneException ? AttemptEnd.Failed : AttemptEnd.Unknown;
        return hasAskedForPermit || failure is OperationCanceledException ? AttemptEnd.NotBegun : AttemptEnd.Failed;
    }

    private async Task<AttemptOutcome> Verify(
        Tool tool, JsonElement arguments, JsonElement result, CancellationToken cancellation)
    {
        if (tool.Verify is not { } verify) return new AttemptOutcome(AttemptEnd.Done, "");
        var startedAt = runtime.Clock.GetTimestamp();
        try
        {
            while (await verify(arguments, result, cancellation) is { } problem)
            {
                if (runtime.Clock.GetElapsedTime(startedAt) >= (tool.VerifyTimeout ?? tool.Timeout))
                {
                    return new AttemptOutcome(AttemptEnd.Failed, problem);
                }

                await Task.Delay(VerifyInterval, runtime.Clock, cancellation);
            }

            return new AttemptOutcome(AttemptEnd.Done, "verified");
        }
        catch (Exception e) when (e is OperationCanceledException or CallRefusedException or DbException)
        {
            // Somebody may have stopped the agent because of this very act, so an act on trial does not stay.
            var isOnTrial = tool is { VerifyTimeout: not null, Undo: not null };
            return new AttemptOutcome(isOnTrial ? AttemptEnd.Failed : AttemptEnd.Done, $"not verified: {e.Message}");
        }
    }
}
