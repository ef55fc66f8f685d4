using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Entities;

/// <summary>Carries a refusal to another node.</summary>
internal static class Refusals
{
    private const int MaxMessageLength = 300;

    public static Refusal ToRefusal(this CallRefusedException refusal) =>
        new() { Reason = refusal.Reason.Name, Message = refusal.Message };

    /// <summary>The words may be another operator's.</summary>
    public static CallRefusedException ToException(this Refusal refusal) =>
        ErrorReason.All.GetValueOrDefault(refusal.Reason, ErrorReason.Internal)
            .Because(PrintableText.Of(refusal.Message, MaxMessageLength));
}
