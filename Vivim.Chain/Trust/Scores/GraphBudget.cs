using Vivim.Actors.Settings;
using Vivim.Protocol.Errors;

namespace Vivim.Chain.Trust.Scores;

/// <summary>
/// The memory that one computation on all follows may take. Anybody can add follows, so a node refuses a larger graph.
/// It never computes on a part, whose scores would differ from those of other nodes.
/// </summary>
public sealed record GraphBudget(long Bytes)
{
    /// <summary>How long a refusal stands. The graph may shrink, but finding that out means reading it.</summary>
    public static readonly TimeSpan RetryAfter = TimeSpan.FromHours(1);

    private const string Key = "reputation.memory-bytes";

    /// <summary>Up to 8 in a growing list, and 4 in each of the two indexes that exist at once.</summary>
    private const int BytesPerFollow = 16;

    /// <summary>An identifier, its lists and its working values. A delegation or a domain takes less.</summary>
    private const int BytesPerAccount = 400;

    /// <exception cref="SettingsException">The value is invalid.</exception>
    public static GraphBudget From(SettingsReader reader) => new(reader.Bytes(Key, 1 << 10, 1L << 34));

    /// <summary>Estimates the peak memory of a computation.</summary>
    public static long Estimate(long accounts, long follows) => (accounts * BytesPerAccount) + (follows * BytesPerFollow);

    /// <param name="work">What the node would do, such as "compute scores".</param>
    /// <exception cref="CallRefusedException">OUT_OF_MEMORY: the graph does not fit.</exception>
    public void Require(long accounts, long follows, string work)
    {
        if (Estimate(accounts, follows) <= Bytes) return;
        throw ErrorReason.OutOfMemory.Because(
            $"this node does not {work}, because the follows need more than {Bytes:N0} bytes: its operator can raise {Key}",
            retryAfter: RetryAfter);
    }
}
