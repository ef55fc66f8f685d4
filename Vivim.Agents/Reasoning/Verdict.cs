using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reasoning;

/// <summary>The outcome of reasoning about a task.</summary>
/// <param name="Proposals">At least one. After a failure, the refused calls and what the rules propose.</param>
internal sealed record Verdict(IReadOnlyList<Proposal> Proposals)
{
    /// <summary>Why the model has not decided, if one was asked.</summary>
    public ModelFailure? Failure { get; init; }

    /// <summary>Whether that failure leaves the task undecided.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The task's conversation up to this step, if a model has decided it.</summary>
    public Transcript? Transcript { get; init; }
}
