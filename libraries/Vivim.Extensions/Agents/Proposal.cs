using System.Text.Json;
using Vivim.Protocol.V1;

namespace Vivim.Extensions;

/// <summary>What rules or a model want to do about a task.</summary>
/// <param name="Call">Null to do nothing.</param>
/// <param name="Confidence">From 0 to 1.</param>
public sealed record Proposal(ToolCall? Call, string Reason, double Confidence)
{
    internal const string ByRules = "rules";

    /// <summary>The rules, or a model's name.</summary>
    internal string DecidedBy { get; init; } = ByRules;

    /// <summary>Why a guard has refused the proposal, or null. A refused proposal is only logged.</summary>
    internal string? Refusal { get; init; }

    /// <summary>Whether the rules leave nothing for a model to judge, so that none is asked.</summary>
    public bool IsFinal { get; init; }

    /// <summary>
    /// Whether the rules only suspect this. A model that proposes the same act then counts in their place.
    /// </summary>
    public bool IsSuspicion { get; init; }

    /// <summary>The id of an earlier decision whose act and undo cover this task too, or 0. Only without a call.</summary>
    public long Joins { get; init; }

    /// <summary>Links the model's call that has made the proposal, if any, to the id of its decision.</summary>
    internal Action<long>? Link { get; init; }

    /// <summary>Proposes to do nothing.</summary>
    public static Proposal NoAction(string reason) => new(null, reason, 1);

    /// <summary>Creates a call whose arguments are an object's properties.</summary>
    public static ToolCall CreateCall(string tool, object arguments) =>
        new() { Tool = tool, Arguments = JsonSerializer.Serialize(arguments) };
}
