using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Stores;

/// <summary>Carries a refusal to another node, or through a table.</summary>
internal static class Refusals
{
    public static StoredRefusal ToStored(this CallRefusedException refusal) => new()
    {
        Reason = refusal.Reason.Name,
        Message = refusal.Message,
        RetryAfterMs = (long)(refusal.RetryAfter?.TotalMilliseconds ?? 0),
    };

    public static CallRefusedException ToException(this StoredRefusal stored) =>
        ErrorReason.All.GetValueOrDefault(stored.Reason, ErrorReason.Internal)
            .Because(stored.Message, retryAfter: stored.RetryAfterMs > 0 ? TimeSpan.FromMilliseconds(stored.RetryAfterMs) : null);
}
