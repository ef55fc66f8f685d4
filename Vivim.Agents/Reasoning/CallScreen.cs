using Vivim.Agents.Forms.V1;
using Vivim.Agents.Runtime;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reasoning;

/// <summary>Checks a granted and well-formed act while the model can still change it.</summary>
internal static class CallScreen
{
    /// <returns>How and why the call is refused, or null.</returns>
    public static async Task<(CallStanding Standing, string Reason)?> FindObstacle(
        AgentProfile agent, Transcript transcript, ToolCall call, CancellationToken cancellation)
    {
        var tool = agent.Tools.Require(call.Tool);
        if (tool.Effect != ToolEffect.None && transcript.ListCalls().FirstOrDefault(IsSameAct) is { } made)
        {
            return (CallStanding.Barred, $"this task has made the same call in decision {made.Decision}");
        }

        try
        {
            if (tool.Screen is { } screen) await screen(agent.Tools.ParseArguments(call.Tool, call.Arguments), cancellation);
            return null;
        }
        catch (CallRefusedException e)
        {
            // What cannot be checked now is checked when the tool runs.
            if (e.Reason == ErrorReason.InvalidArgument) return (CallStanding.Invalid, e.Message);
            return e.Reason == ErrorReason.ToolForbidden ? (CallStanding.Barred, e.Message) : null;
        }

        bool IsSameAct(TranscriptCall earlier) => earlier is { Standing: CallStanding.Proposed, Decision: not 0 }
            && agent.AreAlike(call, AgentPrompt.ParseProposal(earlier.ToModelCall()).Call!);
    }
}
