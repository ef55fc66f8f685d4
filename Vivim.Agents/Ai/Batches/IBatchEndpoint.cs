using Vivim.Agents.Ai.Providers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Batches;

internal sealed record BatchPrompt(string Id, string Text);

/// <summary>What became of one prompt of a batch.</summary>
/// <param name="Failure">The provider's words if it has not answered the prompt, and so has not charged it.</param>
internal sealed record BatchResult(string Id, string Text, V1.AiUsage? Usage, string? Failure);

/// <summary>A batch that has ended.</summary>
/// <param name="Results">In any order.</param>
/// <param name="Failure">Why a prompt has no result.</param>
internal sealed record BatchOutcome(IReadOnlyList<BatchResult> Results, string Failure);

/// <summary>A provider's endpoint for batches.</summary>
internal interface IBatchEndpoint
{
    /// <returns>The provider's id of the batch.</returns>
    Task<string> Submit(
        ProviderClient client, string model, IEnumerable<BatchPrompt> prompts, int maxOutputTokens,
        CancellationToken cancellation);

    /// <returns>Null while the batch has not ended.</returns>
    Task<BatchOutcome?> Poll(ProviderClient client, string id, CancellationToken cancellation);

    Task Cancel(ProviderClient client, string id, CancellationToken cancellation);
}
