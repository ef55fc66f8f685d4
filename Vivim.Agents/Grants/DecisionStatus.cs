using System.Text.Json;
using Vivim.Agents.Decisions;
using Vivim.Agents.SocialTools;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Grants;

/// <summary>Where an act stands, for the client that has asked for it.</summary>
/// <param name="IsRetry">Whether an earlier call has made the decision.</param>
public sealed record DecisionStatus(Decision Decision, bool IsRetry = false)
{
    /// <summary>Whether the decision is closed, and the act not done.</summary>
    public bool HasFailed => !Decision.IsOpen() && Decision.State != DecisionState.Done;

    /// <summary>
    /// Whether the client may ask its user for the approval. At the level manual, only the owner's own key approves.
    /// </summary>
    public bool AcceptsClientApproval =>
        Decision is { State: DecisionState.AwaitingApproval, Level: > AutonomyLevel.Manual };

    /// <summary>Describes the decision to a model, with what to do next.</summary>
    public JsonElement ToJson() => SocialJson.Serialize(new
    {
        Status = KebabCase.Of($"{Decision.State}"),
        Result = Decision.State == DecisionState.Done ? JsonElement.Parse(Decision.Result) : (JsonElement?)null,
        Note = Decision.Note.OrNull(),
        Next = SuggestNextStep(),
        Decision = Decision.Id,
        Decision.Call.Tool,
        Level = KebabCase.Of($"{Decision.Level}"),
        ApprovedBy = Decision.Approval?.By,
        ApprovedWith = Decision.Approval?.GetSource(),
    });

    private string? SuggestNextStep() => Decision.State switch
    {
        DecisionState.Done when IsRetry =>
            $"An earlier call has done this. To do it once more, give a new {DelegateRequest.KeyArgument}.",
        DecisionState.AwaitingApproval =>
            "Nothing has happened yet. Tell the user to approve it in the web app's settings, or with: "
            + $"vivim mcp approve {Decision.Id}. Then check it with read_decision.",
        DecisionState.Scheduled when Decision is { Approval: null, Attempts: 0, Level: AutonomyLevel.Assisted } =>
            $"It runs at {SocialJson.FormatTime(Decision.DueMs)}, unless the user runs: vivim mcp deny {Decision.Id}",
        DecisionState.Scheduled or DecisionState.Started => "It is under way. Check it with read_decision.",
        DecisionState.InDoubt =>
            $"It may have happened. The user can safely finish it with: vivim mcp approve {Decision.Id}",
        _ => null,
    };
}
